package io.varve.web.forward;

import io.varve.cluster.model.LeaderWait;
import io.varve.cluster.model.Member;
import io.varve.web.http.ForwardingHeaders;
import java.io.IOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The HTTP connections to the other members, which probes test and keep ready. Thread-safe. */
final class MemberConnections {
  /**
   * Includes the TLS handshake. An overloaded leader would never catch up if slow handshakes were
   * given up and repeated. The wait also ends when another node leads.
   */
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(3);

  /** How long probes reuse a connection. Only a new connection shows a bad certificate. */
  private static final Duration PROBE_CONNECTION_AGE = Duration.ofSeconds(10);

  private final String scheme;
  private final String nodeId;
  private final HttpClient.Builder clients;
  private final HttpClient client;

  /** When a probe last succeeded on a new connection, by the id of the member. */
  private final Map<String, Long> connectedNanos = new ConcurrentHashMap<>();

  MemberConnections(String nodeId, ForwardingTlsSettings http) {
    this.scheme = http.tls() == null ? "http" : "https";
    this.nodeId = nodeId;
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT_TIMEOUT);
    this.clients = http.tls() == null ? builder : builder.sslContext(http.tls());
    this.client = clients.build();
  }

  HttpClient client() {
    return client;
  }

  /** Returns the address of a path, with its query, on a member. */
  URI uri(Member member, String target) throws URISyntaxException {
    return new URI(scheme + "://" + member.http() + target);
  }

  /**
   * Sends a probe to this node's own port, in the background, and ignores the result. The first
   * request loads the HTTP client, TLS and the servlet, for which a client would wait over a
   * second.
   */
  void warmUp(int port) {
    URI probe = URI.create(scheme + "://localhost:" + port + "/livez");
    var _ =
        client.sendAsync(
            HttpRequest.newBuilder(probe).timeout(RequestForwarder.TIMEOUT).build(),
            HttpResponse.BodyHandlers.discarding());
  }

  /** Implements {@link io.varve.cluster.model.HttpProbe}. The path needs no token. */
  @Nullable String processAt(Member member) throws IOException, InterruptedException {
    URI uri;
    try {
      uri = uri(member, "/livez").parseServerAuthority();
    } catch (URISyntaxException e) {
      throw new IOException("The HTTP address is invalid.", e);
    }
    HttpRequest probe = HttpRequest.newBuilder(uri).header(ForwardingHeaders.PROBE, nodeId).build();
    Long lastNanos = connectedNanos.get(member.id());
    if (lastNanos != null && System.nanoTime() - lastNanos < PROBE_CONNECTION_AGE.toNanos()) {
      return processAt(client, probe); // keeps a connection ready for a failover
    }
    HttpClient unconnected = clients.build();
    try {
      String process = processAt(unconnected, probe);
      connectedNanos.put(member.id(), System.nanoTime());
      return process;
    } finally {
      unconnected.shutdownNow();
    }
  }

  private static @Nullable String processAt(HttpClient sender, HttpRequest probe)
      throws IOException, InterruptedException {
    long deadlineNanos = System.nanoTime() + PROBE_TIMEOUT.toNanos();
    return LeaderWait.forResponse(
            sender.sendAsync(probe, HttpResponse.BodyHandlers.discarding()),
            RequestForwarder.POLL_INTERVAL_MS,
            () -> System.nanoTime() - deadlineNanos < 0)
        .headers()
        .firstValue(ForwardingHeaders.PROCESS)
        .orElse(null);
  }
}
