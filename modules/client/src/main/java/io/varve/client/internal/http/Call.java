package io.varve.client.internal.http;

import io.varve.client.VarveValue;
import io.varve.client.internal.json.JsonBody;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A call of the API. Immutable, except for the {@link WriteAttempts}, which all copies of a call
 * share.
 *
 * @param target the path and the query, which follow the base URI
 * @param kind whether the call may be sent again
 * @param expected the problem codes that are ordinary outcomes of this call, and not failures
 * @param write the state of the attempts, if the server runs the call only once however often it is
 *     sent; otherwise null
 */
public record Call(
    String method,
    String target,
    Headers headers,
    VarveValue body,
    Kind kind,
    Set<String> expected,
    @Nullable WriteAttempts write) {
  private static final String JSON = "application/json";

  /** The header with the time at which a value in the body expires. */
  static final String EXPIRES = "Varve-Expires";

  public static final String TRANSACTIONS = "/v1/transactions";
  public static final String TAGS = "/v1/tags";

  public static final Duration NO_TIMEOUT = Duration.ofNanos(Long.MAX_VALUE);

  private static final VarveValue NOTHING = VarveValue.of(new byte[0], null);

  private static final Pattern FOR_ONE_NODE =
      Pattern.compile(
          "/v1/admin/(flush|prune|compact|checkpoints.*|backup|erasures|restore(\\?.*)?)");

  /** Whether a request may be sent again. */
  public enum Kind {
    /** The request may always be repeated, because it changes nothing that matters. */
    SAFE,
    /**
     * The request may always be repeated, because the server recognizes its call id or idempotency
     * key and runs it only once.
     */
    KEYED,
    /** The request may be repeated only if the server has certainly not run it. */
    UNKEYED,
    /** The request is never repeated. A bulk load still leaves a silent node before its body. */
    ONCE,
    /** The request is never repeated, and no call of the application waits for it. */
    PROBE
  }

  public static Call read(String target) {
    return of("GET", target, Kind.SAFE);
  }

  /** Creates a write that gets a call id when it is first sent. */
  public static Call write(String method, String target) {
    return new Call(
        method, target, Headers.NONE, NOTHING, Kind.KEYED, Set.of(), new WriteAttempts(true));
  }

  /** Creates a write with an idempotency key of the application. */
  public static Call write(String method, String target, String idempotencyKey) {
    return new Call(
            method, target, Headers.NONE, NOTHING, Kind.KEYED, Set.of(), new WriteAttempts(false))
        .header("Idempotency-Key", idempotencyKey);
  }

  /**
   * Creates a call without a call id, so the server does not recognize a repetition of the call.
   */
  public static Call of(String method, String target, Kind kind) {
    return new Call(method, target, Headers.NONE, NOTHING, kind, Set.of(), null);
  }

  public Call header(String name, String value) {
    return new Call(method, target, headers.with(name, value), body, kind, expected, write);
  }

  public Call json(byte[] json) {
    return body(VarveValue.of(json, JSON));
  }

  public Call json(JsonBody json) {
    return json(json.bytes());
  }

  public Call body(VarveValue value) {
    Call typed =
        value.declaredContentType().isPresent()
            ? header("Content-Type", value.contentType())
            : this;
    String ttl = value.ttl().map(Object::toString).orElse(null);
    String expires = value.expiresAt().map(Instant::toString).orElse(ttl);
    Call ending = expires == null ? typed : typed.header(EXPIRES, expires);
    return new Call(method, target, ending.headers, value, kind, expected, write);
  }

  public Call as(Kind other) {
    return new Call(method, target, headers, body, other, expected, write);
  }

  /** Returns a copy of this call for which exactly these problem codes are ordinary outcomes. */
  public Call expecting(String... codes) {
    return new Call(method, target, headers, body, kind, Set.of(codes), write);
  }

  /**
   * Returns a copy of this call that carries a commit message. A call that commits nothing is
   * returned unchanged.
   */
  Call withMessage(@Nullable String message) {
    return message != null && (commits() || (hasBody() && target.equals(TAGS)))
        ? header("Varve-Message", RequestPaths.percentEncoded(message))
        : this;
  }

  /** Returns whether the call may commit, in which case it waits for the commit log. */
  boolean commits() {
    return write != null
        || (kind != Kind.SAFE && target.equals("/v1/txn"))
        || target.startsWith("/v1/bulk");
  }

  /**
   * Returns whether the call hands a lock or a job to others, after which no given-up write may
   * take effect.
   */
  boolean endsLease() {
    return target.equals("/v1/locks/release")
        || target.equals("/v1/queues/release")
        || target.equals("/v1/queues/fail");
  }

  /**
   * Returns whether the client recovers by itself if it loses the response. It then repeats the
   * request, resumes the stream, or runs the transaction again.
   */
  boolean survivesLostResponse() {
    return kind == Kind.SAFE
        || !(target.startsWith("/v1/admin/")
            || target.startsWith(TAGS)
            || target.startsWith("/v1/bulk"));
  }

  /** Returns whether the client makes this call for itself, to learn the state of the cluster. */
  boolean isProbe() {
    return kind == Kind.PROBE;
  }

  /** Returns whether the request has a body, which may be empty. */
  boolean hasBody() {
    return method.equals("PUT") || method.equals("POST");
  }

  /** Whether any node of a cluster can serve the request, not only the leader. */
  boolean isForAnyNode() {
    return target.contains("?revision=") || target.startsWith("/v1/watch");
  }

  /**
   * Returns whether the request concerns one particular node and its files, so that no other node
   * can serve the request.
   */
  boolean isForOneNode() {
    return target.equals("/v1/status")
        || target.equals("/v1/limits")
        || (target.startsWith("/v1/admin/") && FOR_ONE_NODE.matcher(target).matches());
  }

  /** Returns the method and the path, for use in error messages. */
  public String name() {
    int query = target.indexOf('?');
    return method + ' ' + (query < 0 ? target : target.substring(0, query));
  }
}
