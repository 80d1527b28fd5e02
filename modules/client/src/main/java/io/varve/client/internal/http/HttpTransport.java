package io.varve.client.internal.http;

import io.varve.client.FailureKind;
import io.varve.client.UnknownOutcomeException;
import io.varve.client.VarveException;
import io.varve.client.VarveProblem;
import io.varve.client.internal.ClientRuntime;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.apache.hc.core5.io.IOCallback;
import org.jspecify.annotations.Nullable;

/** Sends calls to the nodes, and retries them. Thread-safe. */
public final class HttpTransport {
  /*
   * All attempts at a write carry the same call id, so the write can be repeated regardless of what
   * happened to earlier attempts. But after an attempt may have succeeded, the refusal of a later
   * attempt does not settle the outcome, because the server may have been too busy to look up the
   * call id, or the token may have expired. Only a response that results from the write itself
   * settles the outcome.
   *
   * The same rules apply to a cluster, because all its nodes have the same idempotency records.
   */

  private static final Call CLUSTER = Call.of("GET", "/v1/cluster", Call.Kind.PROBE);

  /**
   * How many times a write may get a new call id without a pause, and without using up an attempt.
   */
  private static final int MAX_RENUMBERINGS = 3;

  /**
   * How many refused TLS handshakes end a call if there are fewer candidates. A load balancer may
   * lead to a node with a better certificate at the next connection.
   */
  private static final int MIN_HANDSHAKES = 3;

  private final ConnectionPool pool;
  private final FrameSender frames;
  private final AttemptFactory attempts;
  private final ClientIds clientIds;
  private final WriteFences fences;
  private final Set<Runnable> closeActions;
  private final ClientSettings settings;
  private final ClientRuntime runtime;
  private final NodeSelector nodes;

  /** The message that is recorded with each commit, or null. */
  private final @Nullable String message;

  public HttpTransport(ClientSettings settings, ClientRuntime runtime) {
    this.pool =
        new ConnectionPool(settings.connectTimeout(), settings.tls(), InetAddress::getAllByName);
    this.frames = new FrameSender(pool, settings.connectTimeout());
    this.attempts = new AttemptFactory(settings);
    this.clientIds = new ClientIds(settings.retry(), settings.requestTimeout(), runtime.nanoTime());
    this.fences = new WriteFences(runtime.nanoTime());
    this.closeActions = ConcurrentHashMap.newKeySet();
    this.settings = settings;
    this.runtime = runtime;
    this.nodes = new NodeSelector(settings.baseUris(), runtime);
    this.message = null;
    var detector = new FailureDetector(nodes, pool::endpoint, pool::sendInBackground);
    pool.observe(
        running -> {
          detector.tick(running);
          frames.tick();
        });
  }

  /**
   * Creates a transport that shares all state with {@code base}, but adds {@code message} to its
   * commits.
   */
  public HttpTransport(HttpTransport base, @Nullable String message) {
    this.pool = base.pool;
    this.frames = base.frames;
    this.attempts = base.attempts;
    this.clientIds = base.clientIds;
    this.fences = base.fences;
    this.closeActions = base.closeActions;
    this.settings = base.settings;
    this.runtime = base.runtime;
    this.nodes = base.nodes;
    this.message = message;
  }

  /**
   * Returns a transport for work of several commits. Unless there is a message, the commits get a
   * unique message, by which a revert tells them from the commits of others.
   */
  public HttpTransport naming(String work) {
    return message != null && !message.isEmpty()
        ? this
        : new HttpTransport(this, work + ' ' + UUID.randomUUID().toString().substring(0, 8));
  }

  /**
   * Sends a request, and retries it if a retry is safe and may succeed.
   *
   * @return a successful response, or an error response that the call expects
   * @throws UnknownOutcomeException if a write may have been applied
   * @throws VarveException if there was no successful or expected response
   */
  public Response send(Call call) {
    return send(call, settings.requestTimeout().plusSeconds(call.body().length() >> 20));
  }

  /**
   * Sends a request that changes something but has no call id, and otherwise behaves like {@link
   * #send(Call)}.
   *
   * @param timeout how long one attempt may take
   * @throws UnknownOutcomeException if the server may have run the request
   */
  public Response sendUnkeyed(Call call, Duration timeout) {
    try {
      return send(call, timeout);
    } catch (VarveException e) {
      throw e.failureKind() == FailureKind.UNKNOWN
          ? new UnknownOutcomeException(call.name(), e)
          : e;
    } finally {
      noteRestore(call);
    }
  }

  private void noteRestore(Call call) {
    if (call.name().endsWith("/restore")) {
      clientIds.forget();
    }
  }

  public Response get(String target) {
    return send(Call.read(target));
  }

  /** Sends a request as {@link #send(Call)} does, with another timeout for each attempt. */
  public Response send(Call bare, Duration timeout) {
    Call call = bare.withMessage(message);
    return repeat(call, attempt -> sendOnce(attempt, Watchdog.deadline(timeout)));
  }

  private Response sendOnce(Attempt attempt, long deadlineNanos) {
    WriteAttempts write = attempt.call().write();
    if (write == null || !write.hasCallId()) {
      fenceBefore(attempt, deadlineNanos);
    }
    if (write == null) {
      return exchange(attempt, deadlineNanos);
    }
    Headers id = write.headers(attempt, () -> takeSlot(attempt, deadlineNanos));
    Response response = exchange(attempt.with(id), deadlineNanos);
    if (write.isFenced(response)) {
      write.settle(); // it was never applied, and the application asks for it again
      return sendOnce(attempt, deadlineNanos);
    }
    return response;
  }

  private void fenceBefore(Attempt attempt, long deadlineNanos) {
    if (attempt.call().commits() || attempt.call().endsLease()) {
      fences.sendBefore(attempt, deadlineNanos, fence -> exchange(fence, deadlineNanos));
    }
  }

  private Response exchange(Attempt attempt, long deadlineNanos) {
    Response response =
        attempts.observe(attempt, sent -> frames.send(sent, deadlineNanos), Response::status);
    clientIds.noteStore(response.storeId());
    if (!response.isSuccess() && !attempt.call().expected().contains(response.problem().code())) {
      throw response.toException();
    }
    if (attempt.call().write() != null && response.isSuccess() && response.storeId().isEmpty()) {
      // The response is not from Varve.
      throw TransportFailures.unexpected(response.status(), attempt.call().name());
    }
    return response;
  }

  /** Takes a slot for a write. If this method fails, the write has certainly not been sent. */
  private ClientIds.Slot takeSlot(Attempt write, long deadlineNanos) {
    try {
      return clientIds.take(
          call -> sendOwn(call, write.node(), write.credentials(), deadlineNanos), deadlineNanos);
    } catch (VarveException e) {
      throw TransportFailures.noClientId(write.call().name(), e);
    }
  }

  /** Sends a call of the client itself once, and returns a successful response. */
  private Response sendOwn(Call call, String node, Headers credentials, long deadlineNanos) {
    Response response =
        pool.send(new Attempt(call, node, credentials, call.headers()), deadlineNanos);
    if (!response.isSuccess()) {
      throw response.toException();
    }
    return response;
  }

  /**
   * Sends a request, and returns its response as a stream that the caller closes.
   *
   * @param timeout how long each attempt may wait for the response to begin
   */
  public StreamedResponse open(Call call, Duration timeout) {
    return repeat(call, attempt -> open(attempt, timeout)).allowSilence(settings.idleTimeout());
  }

  /**
   * Sends a request whose response never ends, such as a watch, and returns the response as a
   * stream that the caller must close.
   *
   * @param silence how long the server may be silent
   */
  public StreamedResponse openEndless(Call call, Duration silence) {
    return open(call, requestTimeout()).allowSilence(silence).endless();
  }

  /**
   * Records why a request or a stream has failed, so that the next one can avoid its node.
   *
   * <p>Behind a single load balancer, there is no node to choose. A discovery would be the third
   * request of an attempt, beside its probe, so a round robin over three nodes would repeat its
   * choice.
   */
  public void noteFailure(String node, VarveException reason) {
    if (nodes.candidates().size() > 1 || !pool.endpoint(node).isBalanced()) {
      nodes.failed(node, reason);
    }
  }

  private StreamedResponse open(Attempt attempt, Duration timeout) {
    StreamedResponse response =
        attempts.observe(
            attempt,
            sent -> pool.open(pool.exchange(sent, Watchdog.deadline(timeout))),
            StreamedResponse::status);
    if (!Response.isSuccess(response.status())) {
      throw response.allowSilence(settings.idleTimeout()).readWhole().toException();
    }
    return response;
  }

  /** Makes one attempt as {@link ConnectionPool#upload} does, and returns any response. */
  public Response upload(Call bare, long bytes, IOCallback<OutputStream> body, Duration silence) {
    Call call = bare.withMessage(message);
    try {
      return repeat(call, attempt -> upload(attempt, bytes, body, silence));
    } finally {
      noteRestore(call);
    }
  }

  private Response upload(
      Attempt attempt, long bytes, IOCallback<OutputStream> body, Duration silence) {
    fenceBefore(attempt, Watchdog.deadline(silence));
    Response response =
        attempts.observe(
            attempt, sent -> pool.upload(sent, bytes, body, silence), Response::status);
    if (response.status() == HttpURLConnection.HTTP_CLIENT_TIMEOUT
        || (!response.isSuccess() && FailureKind.of(response.problem()) == FailureKind.UNKNOWN)) {
      // A follower or a proxy has responded, and the leader may still write.
      fences.addByKey(attempt);
    }
    return response;
  }

  /**
   * Creates an attempt. If the information about the leader is out of date, this method also starts
   * a background refresh.
   */
  private Attempt attempt(Call call, String node) {
    if (isClosed()) {
      String detail = call.name() + " was not sent: the client is closed.";
      throw TransportFailures.refused(VarveProblem.NO_RESPONSE, detail, null);
    }
    Attempt attempt = attempts.create(call, node);
    if (settings.discoversNodes()) {
      nodes.refresh(asked -> cluster(asked, attempt.credentials()));
    }
    return attempt;
  }

  /** Asks a node for its view of the cluster. Returns null if the node provides no view. */
  private @Nullable ClusterView cluster(String node, Headers credentials) {
    try {
      long deadlineNanos = Watchdog.deadline(settings.connectTimeout());
      return sendOwn(CLUSTER, node, credentials, deadlineNanos).read(ClusterView::of);
    } catch (VarveException | IllegalArgumentException e) {
      return null;
    }
  }

  /** Returns a new backoff that follows the application's retry policy. */
  public Backoff backoff() {
    return new Backoff(settings.retry(), runtime);
  }

  /** Returns a new backoff that allows an unlimited number of attempts. */
  public Backoff endlessBackoff() {
    return new Backoff(settings.retry().endless(), runtime);
  }

  /** Returns a new backoff for retrying a transaction after a conflict. */
  public Backoff conflictBackoff() {
    return new Backoff(settings.conflictRetry(), runtime);
  }

  public ClientRuntime runtime() {
    return runtime;
  }

  /**
   * Runs {@code action} if the client is closed before {@code until} completes. The action may run
   * twice.
   */
  public void onClose(CompletionStage<?> until, Runnable action) {
    closeActions.add(action);
    var unused = until.whenComplete((result, failure) -> closeActions.remove(action));
    if (isClosed()) {
      action.run();
    }
  }

  /** Returns a copy of a write without a call id that can be fenced if it is given up. */
  public Call withFenceKey(Call write) {
    return write.header(WriteFences.KEY_HEADER, uniqueId());
  }

  /** Returns a string that is unique across all clients. */
  public String uniqueId() {
    return runtime.uniqueIds().get();
  }

  public Duration requestTimeout() {
    return settings.requestTimeout();
  }

  public Duration requestTimeouts(int count) {
    return Collections.min(List.of(requestTimeout(), Call.NO_TIMEOUT)).multipliedBy(count);
  }

  /** Whether the client has been closed, so that no call can succeed any more. */
  public boolean isClosed() {
    return pool.isClosed();
  }

  /** Aborts the running calls and closes all connections. */
  public void close() {
    pool.close();
    frames.close();
    closeActions.forEach(Runnable::run);
  }

  private <T> T repeat(Call call, Function<Attempt, T> send) {
    WriteAttempts write = call.write();
    Backoff backoff = backoff();
    Attempt attempt = null;
    int renumberings = 0;
    List<String> untrusted = new ArrayList<>();
    while (true) {
      String node = nodes.choose(call, untrusted);
      long startNanos = runtime.nanoTime().getAsLong();
      try {
        attempt = attempt(call, node);
        T response = send.apply(attempt);
        if (write != null) {
          write.settle();
        }
        return response;
      } catch (VarveException e) {
        noteFailure(node, e);
        if (write != null
            && write.failed(e, runtime.nanoTime().getAsLong() - startNanos)
            && ++renumberings <= MAX_RENUMBERINGS) {
          continue;
        }
        if (e.code().equals(VarveProblem.TLS_FAILED)) {
          untrusted.add(node);
          if (untrusted.size() < Math.max(MIN_HANDSHAKES, nodes.candidates().size())) {
            continue;
          }
        }
        if (isClosed() || !mayRepeat(call, e) || !backoff.pause(e.retryAfter())) {
          throw last(call, attempt, e);
        }
      }
    }
  }

  /**
   * Returns the exception for a call that ends with {@code failure}. A write that may still take
   * effect is noted for a fence.
   */
  private VarveException last(Call call, @Nullable Attempt attempt, VarveException failure) {
    WriteAttempts write = call.write();
    boolean isInDoubt =
        write == null ? failure.failureKind() == FailureKind.UNKNOWN : write.mayBeDone();
    if (isInDoubt && attempt != null) {
      fences.addByKey(attempt);
    }
    if (write != null && isInDoubt) {
      write.giveUp(fences);
      return new UnknownOutcomeException(call.name(), failure);
    }
    if (write != null) {
      write.settle();
    }
    return failure;
  }

  private static boolean mayRepeat(Call call, VarveException failure) {
    FailureKind failureKind = failure.failureKind();
    return switch (call.kind()) {
      case SAFE, KEYED -> failureKind != FailureKind.REFUSED;
      case UNKEYED -> failureKind == FailureKind.RETRYABLE;
      case ONCE ->
          !call.survivesLostResponse()
              && failureKind == FailureKind.RETRYABLE
              && SilentNodeException.hasCaused(failure);
      case PROBE -> false;
    };
  }
}
