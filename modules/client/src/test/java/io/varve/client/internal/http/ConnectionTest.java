package io.varve.client.internal.http;

import static io.varve.client.RawServer.readHead;
import static io.varve.client.RawServer.respond;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.client.ForwardProxy;
import io.varve.client.RawServer;
import io.varve.client.RetryPolicy;
import io.varve.client.UnknownOutcomeException;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveException;
import io.varve.client.VarveScan;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.apache.hc.core5.io.IOCallback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the connection pool and the timeouts. Retries are off, because they could hide a failure.
 */
@Timeout(60)
final class ConnectionTest {
  private final RawServer server = new RawServer();
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private VarveClient client = builder().build();

  ConnectionTest() throws IOException {}

  private VarveClient.Builder builder() {
    return VarveClient.builder(server.uri()).discoverNodes(false).retry(RetryPolicy.NONE);
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
    threads.close();
  }

  private Future<String> get() {
    return threads.submit(() -> client.get("k").orElseThrow().text());
  }

  private void serve(Socket connection, Future<String> call, String... headers) throws Exception {
    assertThat(readHead(connection)).startsWith("GET /v1/kv/k HTTP/1.1");
    respond(connection, 200, "v", headers);
    assertThat(call.get()).isEqualTo("v");
  }

  @Test
  void connection_isUsedAgain_untilTheServerSaysClose() throws Exception {
    Future<String> first = get();
    Socket connection = server.accept();
    serve(connection, first);
    serve(connection, get(), "Connection: close");

    assertThat(connection.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void connectionThatTheServerHasClosed_isReplacedBeforeACall() throws Exception {
    Future<String> first = get();
    Socket connection = server.accept();
    serve(connection, first);
    connection.close();
    long closedNanos = System.nanoTime();
    await().until(() -> System.nanoTime() - closedNanos > ConnectionPool.TRUSTED_IDLE_NANOS);

    Future<String> second = get();
    serve(server.accept(), second);
  }

  @Test
  void timeout_endsAResponseThatStopsHalfway() throws Exception {
    client = builder().requestTimeout(Duration.ofMillis(500)).build();
    Future<String> call = get();
    server
        .accept()
        .getOutputStream()
        .write("HTTP/1.1 200 \r\nContent-Length: 2\r\n\r\nv".getBytes(StandardCharsets.US_ASCII));

    assertThatThrownBy(call::get)
        .hasRootCauseInstanceOf(SocketTimeoutException.class)
        .hasMessageContaining("NO_RESPONSE");
  }

  /** The system accepts the connection, and nothing responds to the greeting of TLS. */
  @Test
  void connectTimeout_endsAHandshake_andNothingWasSent() {
    client =
        VarveClient.builder(URI.create("https://127.0.0.1:" + server.uri().getPort()))
            .retry(RetryPolicy.NONE)
            .connectTimeout(Duration.ofMillis(200))
            .requestTimeout(Duration.ofDays(1))
            .build();

    assertThatThrownBy(() -> client.put("k", "v"))
        .isExactlyInstanceOf(VarveException.class)
        .hasMessage("NO_RESPONSE: PUT /v1/kv/k was not sent: the server cannot be reached.")
        .hasRootCauseInstanceOf(SocketTimeoutException.class);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void interrupt_endsAWaitingCall_andStaysSet(boolean isVirtual) throws Exception {
    var call =
        new FutureTask<>(
            () -> {
              assertThatThrownBy(() -> client.get("k")).hasMessageStartingWith("INTERRUPTED");
              return Thread.interrupted();
            });
    Thread caller = (isVirtual ? Thread.ofVirtual() : Thread.ofPlatform()).start(call);
    Socket connection = server.accept();
    var _ = readHead(connection);

    caller.interrupt();

    assertThat(call.get()).isTrue();
    assertThat(connection.getInputStream().read()).isEqualTo(-1);
  }

  /** If each kept its carrier, the scheduler, which has at most 256, could not send them all. */
  @Test
  void virtualThreads_waitWithoutACarrier() throws Exception {
    List<Future<Optional<VarveEntry>>> calls = new ArrayList<>();
    List<Socket> connections = new ArrayList<>();
    try (var virtual = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int i = 0; i < 300; i++) {
        calls.add(virtual.submit(() -> client.at(1).get("k")));
        connections.add(server.accept());
        var _ = readHead(connections.getLast());
      }
      for (Socket connection : connections) {
        respond(connection, 200, "v");
      }
    }

    assertThat(calls).allSatisfy(call -> assertThat(call.get()).isPresent());
  }

  @Test
  void largeBody_isNotSent_ifTheServerRefusesItFirst() throws Exception {
    Future<String> call = threads.submit(() -> client.runJson("x".repeat(20 << 20), "key"));
    Socket connection = server.accept();
    assertThat(readHead(connection)).contains("Expect: 100-continue");

    respond(
        connection,
        413,
        "{\"code\":\"REQUEST_TOO_LARGE\"}",
        "Content-Type: application/problem+json");

    assertThatThrownBy(call::get)
        .cause()
        .isExactlyInstanceOf(VarveException.class)
        .hasMessageStartingWith("413 REQUEST_TOO_LARGE");
    assertThat(connection.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void timeout_endsABodyThatIsNotRead() throws Exception {
    client = builder().requestTimeout(Duration.ofSeconds(1)).build();
    Future<String> call = threads.submit(() -> client.runJson("x".repeat(30 << 20), "key"));
    server
        .accept()
        .getOutputStream()
        .write("HTTP/1.1 100 \r\n\r\n".getBytes(StandardCharsets.US_ASCII));

    assertThatThrownBy(call::get)
        .cause()
        .isInstanceOf(UnknownOutcomeException.class)
        .hasRootCauseInstanceOf(SocketTimeoutException.class);
  }

  @Test
  void silentStream_throwsAndNamesTheIdleTimeout() throws Exception {
    client = builder().idleTimeout(Duration.ofMillis(100)).build();
    Future<Long> call = threads.submit(() -> client.scanAll(VarveScan.all()).count());
    server
        .accept()
        .getOutputStream()
        .write(
            "HTTP/1.1 200 \r\nTransfer-Encoding: chunked\r\n\r\n"
                .getBytes(StandardCharsets.US_ASCII));

    assertThatThrownBy(call::get)
        .hasMessageContaining("incomplete")
        .hasMessageContaining("idleTimeout");
  }

  @Test
  void proxy_getsTheWholeUri() throws Exception {
    try (var proxy = new ForwardProxy(server.uri())) {
      Future<String> call = get();
      Socket connection = server.accept();
      var _ = readHead(connection);
      respond(connection, 200, "v");

      assertThat(call.get()).isEqualTo("v");
      assertThat(proxy.firstLines()).containsExactly("GET " + server.uri() + "/v1/kv/k HTTP/1.1");
    }
  }

  /** Which connection gets a request, and when connections leave the pool. */
  @Nested
  final class Pool {
    private static final Duration NEVER = Duration.ofHours(1);

    private final InetAddress listening = InetAddress.getLoopbackAddress();
    private final InetAddress refusing = InetAddress.getByAddress(new byte[] {127, 0, 0, 2});
    private final List<InetAddress> addresses = new CopyOnWriteArrayList<>(List.of(listening));
    private final ConnectionPool pool =
        new ConnectionPool(NEVER, null, _ -> addresses.toArray(InetAddress[]::new));
    private final String node = "http://localhost:" + server.uri().getPort();

    Pool() throws IOException {}

    @AfterEach
    void stop() {
      pool.close();
    }

    private Attempt attempt(Call call) {
      return new Attempt(call, node, Headers.NONE, Headers.NONE);
    }

    private Exchange get() {
      return new Exchange(
          attempt(Call.read("/v1/kv/k")), pool.endpoint(node), Watchdog.deadline(NEVER));
    }

    private Socket acceptRequest() throws IOException {
      Socket connection = server.accept();
      var _ = RawServer.readHead(connection);
      return connection;
    }

    private void serveOnANewConnection(int status) throws IOException {
      CompletableFuture<Response> response = pool.sendInBackground(get());
      RawServer.respond(acceptRequest(), status, "v", "Varve-Node: n1");
      assertThat(response.join().status()).isEqualTo(status);
    }

    @Test
    void addressThatRefusesConnections_isSkipped_andThenTriedLast() throws IOException {
      addresses.addFirst(refusing);

      serveOnANewConnection(200);

      assertThat(pool.endpoint(node).order(addresses)).containsExactly(listening, refusing);
    }

    @Test
    void afterATimeout_noOlderConnectionIsUsed() throws IOException {
      Exchange silent = get();
      CompletableFuture<Response> response = pool.sendInBackground(silent);
      var _ = acceptRequest();
      serveOnANewConnection(200);

      pool.watchdog().setTimeout(silent, Duration.ZERO);

      assertThatThrownBy(response::join).hasRootCauseInstanceOf(SocketTimeoutException.class);
      serveOnANewConnection(200);
      assertThat(pool.size()).isOne();
    }

    @Test
    void connectionToAnUnavailableNode_isReplaced() throws IOException {
      serveOnANewConnection(503);
      serveOnANewConnection(200);
    }

    @Test
    void responseThatIsClosedEarly_leavesThePool() throws IOException {
      var response = CompletableFuture.supplyAsync(() -> pool.open(get()));
      RawServer.respond(acceptRequest(), 200, "unread");

      response.join().close();

      assertThat(pool.size()).isZero();
    }

    @Test
    void errorOfTheApplication_doesNotCloseThePool() throws IOException {
      Attempt bulk = attempt(Call.of("POST", "/v1/bulk", Call.Kind.ONCE));
      IOCallback<OutputStream> failing =
          _ -> {
            throw new StackOverflowError();
          };
      var upload = CompletableFuture.supplyAsync(() -> pool.upload(bulk, -1, failing, NEVER));
      RawServer.respond(acceptRequest(), 100, "");

      assertThatThrownBy(upload::join).hasCauseInstanceOf(StackOverflowError.class);
      serveOnANewConnection(200);
      assertThat(pool.size()).isOne();
    }
  }
}
