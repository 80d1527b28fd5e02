package io.varve.sync;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.varve.client.VarveClient;
import io.varve.model.Key;
import io.varve.mvcc.MvccSettings;
import io.varve.session.StoreSessions;
import io.varve.session.TestSessions;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a follower reports while the node that it follows is cut off. The test plays the node. */
@Timeout(120)
final class FollowerTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final String SOURCE = "00000000000000aa";

  private final BlockingQueue<HttpExchange> watches = new LinkedBlockingQueue<>();
  private volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");

  @TempDir private Path temp;

  @Test
  void sourceThatIsCutOff_showsAsLag_andThenAsConnecting() throws Exception {
    HttpServer source =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    source.createContext("/v1/watch", watches::add);
    source.start();
    try (StoreSessions sessions = open();
        Follower follower = follow(source, sessions)) {
      follower.start();
      HttpExchange first = accept();
      send(first, "{\"snapshotEnd\":7}");
      await().atMost(PATIENCE).until(() -> follower.state() == SyncState.FOLLOWING);
      now = now.plusSeconds(3);
      assertThat(follower.lagMs()).as("no report is overdue").isZero();
      now = now.plusSeconds(2);
      assertThat(follower.lagMs()).isEqualTo(5_000);

      send(first, "{\"goaway\":\"NOT_READY\",\"retryMs\":1}");
      HttpExchange second = accept();
      assertThat(second.getRequestURI().getQuery()).contains("after=" + SOURCE + "-7");
      assertThat(follower.state()).isEqualTo(SyncState.CONNECTING);
      send(second, "{\"progress\":7}");
      await().atMost(PATIENCE).until(() -> follower.lagMs() == 0);
    } finally {
      source.stop(0);
    }
  }

  private StoreSessions open() {
    return TestSessions.open(
        () -> RocksDbStorageService.open(RocksDbSettings.defaults(temp.resolve("db"))),
        MvccSettings.defaults(temp));
  }

  private Follower follow(HttpServer source, StoreSessions sessions) {
    Key prefix = Key.wrap("a/".getBytes(UTF_8));
    return new Follower(
        new SyncSettings("copy", null, prefix, prefix, false),
        sessions,
        VarveClient.connect(URI.create("http://127.0.0.1:" + source.getAddress().getPort())),
        () -> now);
  }

  private HttpExchange accept() throws IOException, InterruptedException {
    HttpExchange watch = watches.take();
    watch.getResponseHeaders().add("Varve-Store-Id", SOURCE);
    watch.getResponseHeaders().add("Varve-Origins", SOURCE);
    watch.sendResponseHeaders(200, 0);
    return watch;
  }

  private static void send(HttpExchange watch, String line) throws IOException {
    watch.getResponseBody().write((line + '\n').getBytes(UTF_8));
    watch.getResponseBody().flush();
  }
}
