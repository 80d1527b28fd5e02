package io.varve.web.forward;

import io.varve.cluster.model.LeaderWait;
import io.varve.cluster.model.Member;
import io.varve.model.StoreErrors;
import io.varve.model.TransactionErrors;
import io.varve.model.api.StoreException;
import io.varve.security.ClientCertificate;
import io.varve.web.auth.ClientCertificateResolver;
import io.varve.web.http.ForwardingHeaders;
import io.varve.web.input.EndpointInputSpec;
import io.varve.web.request.ApiCall;
import io.varve.web.request.Caller;
import io.varve.web.request.ClientDisconnectValve;
import io.varve.web.request.ServedBy.Forwarding;
import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpResponse;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLHandshakeException;
import org.apache.catalina.connector.ClientAbortException;
import org.apache.coyote.CloseNowException;
import org.jspecify.annotations.Nullable;

/** Forwards requests unchanged to another node, and returns its responses. Thread-safe. */
record RequestForwarder(String nodeId, MemberConnections connections, Duration timeout) {
  /** Hop-by-hop headers, and the headers that are set again for the next connection. */
  private static final Set<String> HOP_BY_HOP_HEADERS =
      Set.of(
          "origin", // checked here already; the other node has another name
          "sec-fetch-site", // without its origin, an allowed site would count as foreign
          "varve-forwarded-certificate", // only this node may name it
          "connection",
          "content-length",
          "date",
          "expect",
          "host",
          "http2-settings",
          "keep-alive",
          "proxy-connection",
          "te",
          "trailer",
          "transfer-encoding",
          "upgrade");

  /** How long a request may go without progress; a client learns of a failure within 10 s. */
  static final Duration TIMEOUT = Duration.ofSeconds(9);

  /**
   * How long a response is awaited before the leader is checked. A leader that has handed over
   * still responds.
   */
  static final long POLL_INTERVAL_MS = 500;

  /**
   * Prepares a request to be forwarded. Reads the body if it is short.
   *
   * @param arrivedNanos when it arrived, by {@link System#nanoTime}; its deadline counts from then
   */
  ForwardedRequest accept(ApiCall call, Forwarding forwarding, long arrivedNanos)
      throws IOException {
    return new ForwardedRequest(call, forwarding, timeout, arrivedNanos);
  }

  /**
   * Sends a request to another node, and relays the response. Returns false if the request can
   * safely be sent again because that node was unreachable, was not the leader, or did not respond
   * to a read.
   *
   * @param isLeader whether that node may still be the leader; if not, the wait for its response
   *     ends
   */
  boolean send(ForwardedRequest forwarded, Member node, BooleanSupplier isLeader)
      throws IOException {
    boolean isDone = true; // also after an exception
    try {
      isDone = forward(forwarded, node, isLeader);
      return isDone;
    } finally {
      if (isDone) {
        forwarded.finish();
      }
    }
  }

  private boolean forward(ForwardedRequest forwarded, Member to, BooleanSupplier isLeader)
      throws IOException {
    ApiCall call = forwarded.call();
    var sent = new WithdrawableBody(forwarded.body());
    forwarded.setObstacle(null);
    HttpResponse<ForwardedResponse> upstream;
    try {
      upstream =
          LeaderWait.forResponse(
              connections.client().sendAsync(copy(call, sent, to), _ -> new ForwardedResponse()),
              POLL_INTERVAL_MS,
              () -> isLeader.getAsBoolean() && !forwarded.isOverdue() && !forwarded.isAbandoned());
    } catch (IOException e) {
      if (e.getCause() instanceof StoreException ours) {
        throw ours; // the body has not come in time, so the other node has done nothing
      } else if (forwarded.isAbandoned()) {
        throw ClientDisconnectValve.closedDuringWait();
      }
      forwarded.setObstacle(obstacle(e, sent, forwarded.isReplayable()));
      if (forwarded.obstacle() != null || (call.isRead() && forwarded.isReplayable())) {
        return false;
      }
      throw TransactionErrors.unknownOutcome(e); // it may have arrived: only a response could tell
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    }
    try (ForwardedResponse body = upstream.body()) {
      if (forwarded.isReplayable()
          && upstream.headers().firstValue(ForwardingHeaders.NOT_LEADING).isPresent()) {
        return false;
      }
      copy(upstream, call);
      OutputStream client =
          call.respond(null, upstream.headers().firstValueAsLong("Content-Length").orElse(-1));
      // A quiet watch would hold its permit on both nodes long after its client has left.
      BooleanSupplier isWanted =
          () -> isLeader.getAsBoolean() && !(call.isRead() && call.isAbandoned());
      try {
        body.copyTo(client, isWanted, forwarded.timeout());
      } catch (IOException e) {
        throw abort(client, e);
      }
    }
    return true;
  }

  /**
   * Returns the exception that ends a response whose body has broken off. The client gets what has
   * arrived and then loses its connection, as if it had called the leader itself. Tomcat would log
   * any other exception as an error, and replace a status that is not sent yet with 500.
   */
  static IOException abort(OutputStream client, IOException failure) throws IOException {
    if (failure instanceof ClientAbortException) {
      return failure;
    }
    client.flush();
    return new CloseNowException(failure);
  }

  /** Returns why a request has certainly not arrived and can be sent again, or null. */
  private static @Nullable String obstacle(
      IOException failure, WithdrawableBody body, boolean isReplayable) {
    boolean isWithdrawn = body.withdraw();
    return switch (failure) {
      case ConnectException _, HttpConnectTimeoutException _ -> "no connection";
      case SSLHandshakeException _ when isWithdrawn || (isReplayable && isRefusal(failure)) ->
          "TLS handshake failed";
      default -> isWithdrawn ? "no connection" : null;
    };
  }

  /**
   * Whether one side has refused a TLS handshake. The JDK may also report a connection that breaks
   * later as a failed handshake.
   */
  private static boolean isRefusal(IOException handshake) {
    return handshake.getCause() instanceof CertificateException
        || String.valueOf(handshake.getMessage()).contains("Received fatal alert");
  }

  private HttpRequest copy(ApiCall call, BodyPublisher body, Member to) {
    String query = call.queryString();
    String target = call.uri() + (query == null ? "" : "?" + query);
    URI uri;
    try {
      uri = connections.uri(to, target);
    } catch (URISyntaxException _) {
      throw StoreErrors.malformed("query", "This is not percent-encoded.");
    }
    HttpRequest.Builder copy =
        HttpRequest.newBuilder(uri)
            .method(call.method(), body)
            .header(ForwardingHeaders.FORWARDED_BY, nodeId);
    Caller caller = call.callerOrNull();
    ClientCertificate certificate = caller == null ? null : caller.identity().certificate();
    if (certificate != null) {
      copy.header(ForwardingHeaders.CERTIFICATE, ClientCertificateResolver.encode(certificate));
    }
    forEachHeader(call, copy::header);
    return copy.build();
  }

  static void forEachHeader(ApiCall call, BiConsumer<String, String> target) {
    for (String name : call.headerNames()) {
      if (!HOP_BY_HOP_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
        for (String value : call.headers(name)) {
          requireAscii(name, value);
          target.accept(name, value);
        }
      }
    }
  }

  /** Refuses non-ASCII bytes, which the HTTP client would silently replace with {@code ?}. */
  private static void requireAscii(String header, String value) {
    if (value.chars().anyMatch(c -> c > '~')
        && (EndpointInputSpec.needsDeclaration(header)
            || header.equalsIgnoreCase("Content-Type"))) {
      throw StoreErrors.malformed(header, "This header takes only printable ASCII characters.");
    }
  }

  private static void copy(HttpResponse<?> upstream, ApiCall call) {
    call.setStatus(upstream.statusCode());
    for (Map.Entry<String, List<String>> header : upstream.headers().map().entrySet()) {
      String name = header.getKey();
      if (!HOP_BY_HOP_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
        call.setHeader(name, header.getValue().getFirst());
        header.getValue().stream().skip(1).forEach(value -> call.addHeader(name, value));
      }
    }
  }
}
