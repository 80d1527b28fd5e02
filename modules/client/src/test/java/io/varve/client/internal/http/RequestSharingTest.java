package io.varve.client.internal.http;

import static io.varve.client.RawServer.readHead;
import static io.varve.client.RawServer.respond;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.varve.client.RawServer;
import io.varve.client.VarveValue;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which calls share a request. Permits do not lapse here, unless a test says so. */
@Timeout(60)
final class RequestSharingTest {
  private static final String SHARED = "Content-Type: application/vnd.varve.calls";

  private final RawServer server = new RawServer();
  private final ConnectionPool pool = new ConnectionPool(Duration.ofSeconds(30), null);
  private final IdentityHashMap<Future<String>, Thread> callers = new IdentityHashMap<>();
  private RequestSharing sharing = new RequestSharing(new HttpSender(pool), Duration.ofDays(1));

  RequestSharingTest() throws IOException {}

  @AfterEach
  void stop() throws IOException {
    pool.close();
    sharing.close();
    server.close();
  }

  private Future<String> start(Call call, String token) {
    var attempt =
        new Attempt(
            call,
            server.uri().toString(),
            Headers.NONE.with("Authorization", token),
            call.headers());
    var task =
        new FutureTask<>(
            () ->
                new String(
                    sharing.send(attempt, ConnectionPool.deadline(Duration.ofDays(2))).body(),
                    StandardCharsets.UTF_8));
    callers.put(task, Thread.ofPlatform().start(task));
    return task;
  }

  private Future<String> queue(String key, String token) {
    Future<String> call = start(Call.read("/v1/kv/" + key), token);
    await()
        .pollInterval(Duration.ofMillis(1))
        .until(() -> caller(call).getState() == Thread.State.TIMED_WAITING);
    return call;
  }

  private Thread caller(Future<String> call) {
    return Objects.requireNonNull(callers.get(call));
  }

  /** Starts a call, and returns the connection on which it has arrived alone. */
  private Socket alone(Call call) throws IOException {
    var _ = start(call, "a");
    Socket connection = server.accept();
    assertThat(readHead(connection)).startsWith(call.name());
    return connection;
  }

  /** Takes both permits for reads, and returns the connection of the second. */
  private Socket occupy() throws IOException {
    var _ = alone(Call.read("/v1/kv/first"));
    return alone(Call.read("/v1/kv/second"));
  }

  /** Frees a permit, and returns the body of the shared request that follows on that connection. */
  private static String sharedAfter(Socket connection) throws IOException {
    respond(connection, 200, "");
    String head = readHead(connection);
    assertThat(head).startsWith("POST /v1/calls");
    int length = Integer.parseInt(head.replaceFirst("(?s).*Content-Length: (\\d+).*", "$1"));
    return new String(connection.getInputStream().readNBytes(length), StandardCharsets.ISO_8859_1);
  }

  /** The only frame of a response with status 200, no headers and a body of one character. */
  private static byte[] frame(int index, char body) {
    return new byte[] {0, (byte) index, 1, 0, 0, 0, 5, 0, (byte) 200, 0, 0, (byte) body};
  }

  @Test
  void waitingCalls_shareARequest_andEachEndsWithItsOwnResponse() throws Exception {
    Socket connection = occupy();
    Future<String> slow = queue("slow", "a");
    Future<String> fast = queue("fast", "a");
    assertThat(sharedAfter(connection)).containsSubsequence("/v1/kv/slow", "/v1/kv/fast");

    connection
        .getOutputStream()
        .write(("HTTP/1.1 200 \r\n" + SHARED + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
    connection.getOutputStream().write(frame(1, 'f'));

    assertThat(fast.get()).isEqualTo("f");
    assertThat(slow).isNotDone();
    connection.close();
    assertThatThrownBy(slow::get).hasMessageContaining("GET /v1/kv/slow got no response");
  }

  @Test
  void commitsAndLargeCalls_doNotQueueBehindReads() throws Exception {
    var _ = occupy();
    Call put = Call.write("PUT", "/v1/kv/k");

    var _ = alone(put);
    var _ = alone(put);
    var _ = alone(put.body(VarveValue.of(new byte[SharedRequest.MAX_CALL_BYTES])));
  }

  @Test
  void slowRequests_loseTheirPermits() throws Exception {
    sharing = new RequestSharing(new HttpSender(pool), RequestSharing.PERMIT_TIME);
    var _ = occupy();

    for (int i = 0; i < 20; i++) {
      var _ = alone(Call.read("/v1/kv/later"));
    }
  }

  @Test
  void callsWithOtherTokens_neverShare() throws Exception {
    Socket connection = occupy();
    var _ = queue("mine", "a");
    var _ = queue("theirs", "b");

    respond(connection, 200, "", "Connection: close");

    assertThat(Stream.of(readHead(server.accept()), readHead(server.accept())).sorted())
        .satisfiesExactly(
            head -> assertThat(head).startsWith("GET /v1/kv/mine").contains("Authorization: a"),
            head -> assertThat(head).startsWith("GET /v1/kv/theirs").contains("Authorization: b"));
  }

  @Test
  void interruptOfOneCaller_leavesTheOthers() throws Exception {
    Socket connection = occupy();
    Future<String> interrupted = queue("one", "a");
    Future<String> other = queue("other", "a");
    var _ = sharedAfter(connection);

    caller(interrupted).interrupt();
    assertThatThrownBy(interrupted::get).hasMessageContaining("INTERRUPTED");
    respond(connection, 200, frame(1, 'o'), SHARED);

    assertThat(other.get()).isEqualTo("o");
  }

  @Test
  void proxyThatRefusesSharedRequests_getsTheCallsAlone() throws Exception {
    Socket connection = occupy();
    List<Future<String>> calls = List.of(queue("k", "a"), queue("k", "a"));
    var _ = sharedAfter(connection);

    respond(connection, 403, "", "Connection: close");

    for (int i = 0; i < 2; i++) {
      Socket own = server.accept();
      assertThat(readHead(own)).startsWith("GET /v1/kv/k");
      respond(own, 200, "v", "Connection: close");
    }
    assertThat(calls).allSatisfy(call -> assertThat(call.get()).isEqualTo("v"));
    var _ = occupy();
    var _ = alone(Call.read("/v1/kv/later"));
  }
}
