package io.varve.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Sends requests over HTTP. */
final class HttpTransport {
  /*
   * All attempts at a write carry the same idempotency key, so it can be repeated whatever became
   * of the ones before. But once an attempt may have succeeded, the refusal of a later one does not
   * settle the outcome: the server may have been too busy to look, or the token may have expired.
   * Only a response that judges the request itself does.
   *
   * All of this holds for a cluster as well as for one server, since its nodes know the same keys.
   */
  private static final Call CLUSTER = Call.read("/v1/cluster");

  /**
   * If the server refuses a request with {@code Expect: 100-continue}, the client of Java 17
   * discards the body of the response, and then waits for it.
   */
  static final boolean LOSES_EARLY_REFUSALS = Runtime.version().feature() < 21;

  private final HttpClient http;
  private final HttpShutdown shutdown;

  /** Sends the calls of the application. It may be a wrapper that does not support closing. */
  private final HttpClient sender;

  private final ClientSettings settings;
  private final ClientRuntime runtime;
  private final NodeSelector nodes;
  private final ConflictQueues conflictQueues;

  /** The message that commits record, or null. */
  private final @Nullable String message;

  HttpTransport(HttpClient http, ClientSettings settings, ClientRuntime runtime) {
    this.http = http;
    this.shutdown = new HttpShutdown(http);
    this.sender = settings.instrumentation().apply(http);
    this.settings = settings;
    this.runtime = runtime;
    this.nodes = new NodeSelector(settings.baseUris(), runtime);
    this.conflictQueues = new ConflictQueues();
    this.message = null;
  }

  /** Creates a transport that shares all with {@code base}, but whose commits have this message. */
  HttpTransport(HttpTransport base, @Nullable String message) {
    this.http = base.http;
    this.shutdown = base.shutdown;
    this.sender = base.sender;
    this.settings = base.settings;
    this.runtime = base.runtime;
    this.nodes = base.nodes;
    this.conflictQueues = base.conflictQueues;
    this.message = message;
  }

  /**
   * Sends a request, and retries it where that is useful and safe.
   *
   * @return the response: a success, or a problem that the call expects
   * @throws UnknownOutcomeException if a write may have been done
   * @throws VarveException if there was no such response
   */
  Response send(Call call) {
    return send(call, settings.requestTimeout());
  }

  /**
   * Sends a request as {@link #send(Call)} does. It changes something, and has no idempotency key.
   *
   * @param timeout how long one attempt may take
   * @throws UnknownOutcomeException if it may have been done
   */
  Response sendUnkeyed(Call call, Duration timeout) {
    try {
      return send(call, timeout);
    } catch (VarveException e) {
      throw e.failureKind() == FailureKind.UNKNOWN
          ? new UnknownOutcomeException(call.name(), e)
          : e;
    }
  }

  /** Sends a request as {@link #send(Call)} does, with another timeout for each attempt. */
  Response send(Call bare, Duration timeout) {
    Call call = bare.withMessage(message);
    return repeat(
        call,
        node -> {
          HttpResponse<byte[]> response =
              await(
                  call.name(),
                  start(call, request(call, node), BodyHandlers.ofByteArray()),
                  timeout);
          Response received = new Response(call, response, response.body());
          if (!received.isSuccess() && !call.expected().contains(received.problem().code())) {
            throw VarveException.of(received);
          }
          return received;
        });
  }

  /** Sends a request, and returns its response as a stream that the caller closes. */
  HttpResponse<IdleTimeoutBody> open(Call call) {
    return open(call, settings.requestTimeout());
  }

  /** Opens a stream as {@link #open(Call)} does, and waits up to {@code timeout} for its start. */
  HttpResponse<IdleTimeoutBody> open(Call call, Duration timeout) {
    BodyHandler<IdleTimeoutBody> body =
        head -> IdleTimeoutBody.finite(call.name(), settings.idleTimeout());
    return repeat(call, node -> open(call, node, body, timeout));
  }

  /** A response without an end, and the node that sends it. */
  record Endless(String node, HttpResponse<IdleTimeoutBody> response) {}

  /**
   * Sends a request for a response without an end, and returns it as a stream that the caller
   * closes.
   *
   * @param silence how long the server may send nothing
   */
  Endless openEndless(Call call, Duration silence) {
    BodyHandler<IdleTimeoutBody> body =
        head ->
            Response.isSuccess(head.statusCode())
                ? IdleTimeoutBody.endless(call.name(), silence)
                : IdleTimeoutBody.finite(call.name(), settings.idleTimeout());
    return repeat(
        call, node -> new Endless(node, open(call, node, body, settings.requestTimeout())));
  }

  /** Notes why a stream from {@code node} has ended, so that the next one can avoid the node. */
  void streamEnded(String node, VarveException reason) {
    nodes.failed(node, reason);
  }

  private HttpResponse<IdleTimeoutBody> open(
      Call call, String node, BodyHandler<IdleTimeoutBody> body, Duration timeout) {
    HttpResponse<IdleTimeoutBody> response =
        await(call.name(), start(call, request(call, node), body), timeout);
    shutdown.register(response.body().ended(), response.body()::close);
    if (Response.isSuccess(response.statusCode())) {
      return response;
    }
    try (IdleTimeoutBody problem = response.body()) {
      throw VarveException.of(new Response(call, response, problem.readAllBytes()));
    } catch (IOException e) {
      throw noResponse(call.name(), e);
    }
  }

  /**
   * Starts a request whose body is written while it is sent. Sending begins when the server asks
   * for the body.
   */
  CompletableFuture<HttpResponse<byte[]>> begin(
      Call bare, BodyPublisher body, BodyHandler<byte[]> handler) {
    Call call = bare.withMessage(message);
    String node = nodes.choose(call);
    HttpRequest request = builder(call, node).expectContinue(true).POST(body).build();
    CompletableFuture<HttpResponse<byte[]>> pending = start(call, request, handler);
    var unused =
        pending.whenComplete(
            (response, failure) -> {
              if (failure != null) {
                nodes.failed(node, noResponse(call.name(), failure));
              }
            });
    return pending;
  }

  /** Sends a request. If it is due, also asks the nodes for the leader in the background. */
  private <T> CompletableFuture<HttpResponse<T>> start(
      Call call, HttpRequest request, BodyHandler<T> body) {
    if (isClosed()) {
      String detail = call.name() + " was not sent: the client is closed.";
      throw new VarveException(
          Problem.of(0, Problem.NO_RESPONSE, detail, false), FailureKind.REFUSED, null);
    }
    if (settings.discoversNodes()) {
      nodes.refresh(node -> cluster(node, call, request));
    }
    return abortable(sender.sendAsync(request, body));
  }

  private <T> CompletableFuture<T> abortable(CompletableFuture<T> response) {
    shutdown.register(response, () -> response.cancel(true));
    return response;
  }

  /**
   * Asks a node for its view of the cluster. Returns null if it gives none.
   *
   * @param request a request of {@code call}, whose headers identify the caller
   */
  private @Nullable ClusterView cluster(String node, Call call, HttpRequest request) {
    try {
      HttpRequest question =
          HttpRequest.newBuilder(
                  request,
                  (name, value) ->
                      !call.headers().contains(name) && !name.equalsIgnoreCase("traceparent"))
              .uri(URI.create(node + CLUSTER.target()))
              .expectContinue(false)
              .GET()
              .build();
      HttpResponse<byte[]> response =
          await(
              CLUSTER.name(),
              abortable(http.sendAsync(question, BodyHandlers.ofByteArray())),
              http.connectTimeout().orElseThrow());
      Response received = new Response(CLUSTER, response, response.body());
      return received.isSuccess() ? received.read(ResponseJson::cluster) : null;
    } catch (VarveException | IllegalArgumentException e) {
      return null;
    }
  }

  /** Begins the attempts at an operation, as many as the application allows. */
  Backoff backoff() {
    return new Backoff(settings.retry(), runtime);
  }

  /** Begins the attempts at an operation that is tried without end. */
  Backoff endlessBackoff() {
    return new Backoff(settings.retry().endless(), runtime);
  }

  /** Begins the attempts at a transaction that has conflicted. */
  Backoff conflictBackoff() {
    return new Backoff(settings.conflictRetry(), runtime);
  }

  ConflictQueues conflictQueues() {
    return conflictQueues;
  }

  ClientRuntime runtime() {
    return runtime;
  }

  JsonMapper jsonMapper() {
    JsonMapper configured = settings.jsonMapper();
    return configured == null ? JsonMapper.shared() : configured;
  }

  /** Runs {@code action} if the client is closed before {@code until} completes. */
  void onClose(CompletionStage<?> until, Runnable action) {
    shutdown.register(until, action);
  }

  /** Lets the application refuse a write that would commit by itself. */
  void beforeWrite() {
    settings.beforeWrite().run();
  }

  /** Creates a unique idempotency key. */
  String newKey() {
    return runtime.idempotencyKeys().get();
  }

  Duration requestTimeout() {
    return settings.requestTimeout();
  }

  /** Whether the client has been closed, so that no call can succeed any more. */
  boolean isClosed() {
    return shutdown.hasBegun();
  }

  /** Aborts the running calls and closes all connections. */
  void close() {
    shutdown.run();
  }

  private <T> T repeat(Call call, Function<String, T> attempt) {
    Backoff backoff = backoff();
    boolean mayBeDone = false;
    while (true) {
      String node = nodes.choose(call);
      try {
        return attempt.apply(node);
      } catch (VarveException e) {
        nodes.failed(node, e);
        mayBeDone |= call.kind() == Call.Kind.KEYED && e.failureKind() == FailureKind.UNKNOWN;
        if (isClosed() || !mayRepeat(call, e.failureKind()) || !backoff.pause(e.retryAfter())) {
          boolean isDefinitive = e.code().equals(Problem.TRANSACTION_CONFLICT);
          throw mayBeDone && !isDefinitive ? new UnknownOutcomeException(call.name(), e) : e;
        }
      }
    }
  }

  private static boolean mayRepeat(Call call, FailureKind failureKind) {
    return switch (call.kind()) {
      case SAFE, KEYED -> failureKind != FailureKind.REFUSED;
      case UNKEYED -> failureKind == FailureKind.RETRYABLE;
      case ONCE -> false;
    };
  }

  private HttpRequest request(Call call, String node) {
    BodyPublisher body =
        call.hasBody() ? BodyPublishers.ofByteArray(call.body().array()) : BodyPublishers.noBody();
    return builder(call, node).method(call.method(), body).build();
  }

  private HttpRequest.Builder builder(Call call, String node) {
    HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create(node + call.target()));
    addHeaders(builder);
    BearerToken token = settings.token();
    if (token != null) {
      builder.setHeader("Authorization", token.header());
    }
    List<String> headers = call.headers();
    for (int i = 0; i < headers.size(); i += 2) {
      builder.setHeader(headers.get(i), headers.get(i + 1));
    }
    return builder;
  }

  /** Adds the headers of the application. Their source may fail for a while, as a server may. */
  private void addHeaders(HttpRequest.Builder builder) {
    Map<String, String> headers;
    try {
      headers = settings.headers().get();
    } catch (RuntimeException e) {
      throw noHeaders("the source of additional headers has failed.", e);
    }
    try {
      headers.forEach(builder::setHeader);
    } catch (RuntimeException e) { // its message may quote a header
      throw noHeaders("HTTP does not allow the additional headers.", null);
    }
  }

  private static VarveException noHeaders(String why, @Nullable RuntimeException cause) {
    Problem problem = Problem.of(0, Problem.NO_HEADERS, "Nothing was sent: " + why, true);
    return new VarveException(problem, FailureKind.RETRYABLE, cause);
  }

  /**
   * Waits for a response. The HTTP client's own timeout ends with the headers; this one does not.
   *
   * @param what the request, for messages
   */
  static <T> T await(String what, CompletableFuture<T> response, Duration timeout) {
    try {
      return response.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      response.cancel(true);
      throw noResponse(what, e);
    } catch (InterruptedException e) {
      response.cancel(true);
      Thread.currentThread().interrupt();
      throw interrupted(what, e);
    } catch (CancellationException e) {
      throw noResponse(what, e);
    } catch (ExecutionException e) {
      throw noResponse(what, e.getCause() == null ? e : e.getCause());
    }
  }

  static VarveException interrupted(String what, InterruptedException cause) {
    Problem problem = Problem.of(0, Problem.INTERRUPTED, what + " was interrupted.", false);
    return new VarveException(problem, FailureKind.UNKNOWN, cause);
  }

  /** Returns the exception for a request that got no response. */
  static VarveException noResponse(String what, Throwable cause) {
    if (cause instanceof SSLHandshakeException) {
      return tlsFailure(what, cause);
    }
    boolean wasSent =
        !(cause instanceof ConnectException || cause instanceof HttpConnectTimeoutException);
    String detail =
        wasSent
            ? what
                + " got no response in time: the connection broke, or the server has stopped or is"
                + " too slow."
            : what + " was not sent: the server cannot be reached.";
    return new VarveException(
        Problem.of(0, Problem.NO_RESPONSE, detail, true),
        wasSent ? FailureKind.UNKNOWN : FailureKind.RETRYABLE,
        cause instanceof UncheckedIOException unchecked ? unchecked.getCause() : cause);
  }

  /**
   * Returns the exception for a failed TLS handshake. A server reads no request before it has
   * accepted the client's certificate, so nothing was done, and trying again would change nothing.
   */
  private static VarveException tlsFailure(String what, Throwable cause) {
    String detail =
        what
            + " was not sent: the TLS handshake failed. The certificate of the server or of the"
            + " client is not accepted, or they share no version of TLS.";
    return new VarveException(
        Problem.of(0, Problem.TLS_FAILED, detail, false), FailureKind.REFUSED, cause);
  }
}
