package io.varve.web.request;

import io.swagger.v3.oas.annotations.Hidden;
import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.history.Attribution;
import io.varve.web.http.KeyParser;
import io.varve.web.http.MessageHeader;
import io.varve.web.http.PercentEncoding;
import io.varve.web.http.QueryParameters;
import io.varve.web.http.RevisionHeaders;
import io.varve.web.limits.Bulkhead;
import io.varve.web.limits.ByteBudget;
import io.varve.web.limits.SpillFiles;
import io.varve.web.limits.WorkPools;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.MessageDigest;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One call of the API and its response, whether it has come as a request, as a frame or from
 * another node. The operations of the data API know only this class. Used by one thread at a time.
 */
@Hidden // it is no parameter of the API
public abstract class ApiCall implements RevisionHeaders.Target {
  private final ByteBudget.Share budget;
  private @Nullable Caller caller;
  private @Nullable String route;
  private @Nullable QueryParameters query;
  private @Nullable MessageDigest bodyDigest;
  private @Nullable String storedContentType;
  private @Nullable ErrorCode errorCode;
  private @Nullable Object jsonBody;
  private @Nullable Consumer<BooleanSupplier> deferredAdmission;
  private @Nullable String refusal;
  private @Nullable String traceId;
  private SpillFiles.@Nullable Spill spill;
  private boolean isAudited;

  /** A part of the work on a call. */
  public interface Step {
    void run() throws Exception;
  }

  /** Creates a call, which its creator must {@link #release}. */
  protected ApiCall(ByteBudget.Share budget) {
    this.budget = budget;
  }

  // What the client has sent.

  public abstract String method();

  /** Returns the path as it was sent, without the context path. */
  public abstract String path();

  public abstract String contextPath();

  public abstract @Nullable String queryString();

  public abstract String remoteAddress();

  public abstract List<String> headerNames();

  public abstract List<String> headers(String name);

  public @Nullable String header(String name) {
    List<String> all = headers(name);
    return all.isEmpty() ? null : all.getFirst();
  }

  /** Returns the length of {@link #body}, or -1 if it is unknown. */
  public abstract long contentLength();

  public boolean hasBody() {
    return contentLength() > 0;
  }

  public abstract InputStream body() throws IOException;

  /** Makes {@link #body} return these bytes, which were read from it, once more. */
  public void restoreBody(byte[] bytes) {}

  /** Returns the path with the context path. */
  public String uri() {
    return contextPath() + path();
  }

  public boolean isRead() {
    return method().equals("GET") || method().equals("HEAD");
  }

  /** Whether the path is below {@code /v1}, as it was sent or decoded. */
  public boolean isOfApi() {
    return true;
  }

  /** Whether the path needs no credentials. */
  public boolean isPublic() {
    return false;
  }

  /** Returns the key that a call on a single key names. */
  public Key key() {
    return require(route(), "route the call").startsWith("/v1/transactions")
        ? KeyParser.fromTransactionPath(path())
        : KeyParser.fromPath(path());
  }

  /** Returns the variable of the route, which is this segment of the path. */
  public String pathVariable(int segment) {
    return PercentEncoding.decodeSegment(path().split("/", -1)[segment]);
  }

  /** Whether the client has left, so that the call must not wait for a lock or a job any longer. */
  public abstract boolean isAbandoned();

  // The response.

  public abstract int status();

  public abstract void setStatus(int status);

  public abstract @Nullable String responseHeader(String name);

  public abstract void addHeader(String name, String value);

  /**
   * Begins the body of the response. Throws INTERNAL_ERROR for a success whose authorization was
   * not checked.
   *
   * @param contentType null leaves the header as it is
   * @param length -1 if it is unknown
   */
  public abstract OutputStream respond(@Nullable String contentType, long length)
      throws IOException;

  /** Responds like {@link #respond} with a whole body, which must not change afterward. */
  public void respondWith(String contentType, byte[] body) throws IOException {
    respond(contentType, body.length).write(body);
  }

  /** Whether a part of the response has been sent, so that no error can replace it. */
  public abstract boolean isCommitted();

  /** Forgets the body of a response that is not committed. */
  public abstract void discardResponse();

  /**
   * Whether this call has no thread of its own, and so must use {@link #defer} to wait for the log.
   */
  public boolean mayDefer() {
    return false;
  }

  /** Whether this call has no thread of its own, and must {@link #defer} until its key is read. */
  public boolean needsPrefetch() {
    return false;
  }

  /**
   * Leaves the rest of this call until an event. The operation then returns.
   *
   * @param event takes a listener, and runs it once
   */
  public void defer(Consumer<Runnable> event, Step rest) {
    throw new IllegalStateException("This call waits on its own thread.");
  }

  public boolean isDeferred() {
    return false;
  }

  // What the service has found out.

  private static <T> T require(@Nullable T value, String operation) {
    if (value == null) {
      throw StoreErrors.internal(operation, null);
    }
    return value;
  }

  /** Returns the pattern of the path, or null before an operation is chosen. */
  public @Nullable String route() {
    return route;
  }

  public void setRoute(String pattern) {
    route = pattern;
  }

  /** Returns the id of the call's trace, or null. It stays after the span has ended. */
  public @Nullable String traceId() {
    return traceId;
  }

  public void setTraceId(String id) {
    traceId = id;
  }

  /** Leaves the decision on a request over a rate limit to {@link #admit}. */
  public void deferAdmission(Consumer<BooleanSupplier> decision) {
    deferredAdmission = decision;
  }

  /** Throws {@code TOO_MANY_REQUESTS} if the caller is over a rate limit, except for upkeep. */
  public void admit(BooleanSupplier isUpkeep) {
    if (deferredAdmission != null) {
      deferredAdmission.accept(isUpkeep);
    }
  }

  /** Returns this call's share of the bytes that all requests may hold. */
  public ByteBudget.Share budget() {
    return budget;
  }

  /** Returns the file for the operations of this call, and creates it on the first call. */
  public SpillFiles.Spill spill(SpillFiles files) {
    if (spill == null) {
      spill = files.open();
    }
    return spill;
  }

  /** Whether the request is large enough to be checked on a pool. */
  public boolean isLarge() {
    return spill != null || budget.bytes() > WorkPools.LARGE_BYTES;
  }

  /** Runs the operations of this call; see {@link SpillFiles.Spill#inTurn}. */
  public <T> T inTurn(Bulkhead.Call<T, RuntimeException> call) {
    return spill == null ? call.run() : spill.inTurn(call);
  }

  /** Releases the budget and the file of a request that has ended. */
  public void release() throws IOException {
    budget.release();
    if (spill != null) {
      spill.close();
    }
  }

  /** Returns the authenticated caller. Throws {@code INTERNAL_ERROR} if there is none. */
  public Caller caller() {
    return require(caller, "identify the caller");
  }

  /**
   * Returns the principal and the message that a commit of this call records, or null if the
   * request has neither. Throws {@code MALFORMED_REQUEST} for a bad message.
   */
  public @Nullable Attribution attribution() {
    return Attribution.of(
        caller().principal().author(), MessageHeader.parse(header(MessageHeader.NAME)));
  }

  /** Returns the caller; null before authentication, after it failed, and on a public path. */
  public @Nullable Caller callerOrNull() {
    return caller;
  }

  /** Sets the caller, to whom the bytes of this call are charged from now on. */
  public void setCaller(Caller caller) {
    budget.chargeTo(caller.principal().id());
    this.caller = caller;
  }

  /**
   * Returns the query parameters, all of which the call has declared. Throws {@code INTERNAL_ERROR}
   * before they are checked.
   */
  public QueryParameters query() {
    return require(query, "check the parameters");
  }

  public void setQuery(QueryParameters query) {
    this.query = query;
  }

  /** Returns the digest of the body; null without a body or without an idempotency key. */
  public @Nullable MessageDigest bodyDigest() {
    return bodyDigest;
  }

  public void setBodyDigest(MessageDigest digest) {
    this.bodyDigest = digest;
  }

  /** Returns the content type to store: empty for none, null if the body is not a value. */
  public @Nullable String storedContentType() {
    return storedContentType;
  }

  public void setStoredContentType(String contentType) {
    this.storedContentType = contentType;
  }

  /** Returns the code of the error that the response reports, or null. */
  public @Nullable ErrorCode errorCode() {
    return errorCode;
  }

  public void setErrorCode(ErrorCode code) {
    this.errorCode = code;
  }

  /**
   * Why the credentials were refused, or null. The reason is for the audit log, and not for the
   * client.
   */
  public @Nullable String refusal() {
    return refusal;
  }

  public void setRefusal(String reason) {
    this.refusal = reason;
  }

  /** Returns the query parameters once they are checked, and null before. */
  public @Nullable QueryParameters queryOrNull() {
    return query;
  }

  /** Returns the body of an administrative call once it is parsed, or null. */
  public @Nullable Object jsonBody() {
    return jsonBody;
  }

  public void setJsonBody(Object body) {
    this.jsonBody = body;
  }

  /** Marks this call as audited. Returns false if it was already marked. */
  public boolean markAudited() {
    boolean isFirst = !isAudited;
    isAudited = true;
    return isFirst;
  }
}
