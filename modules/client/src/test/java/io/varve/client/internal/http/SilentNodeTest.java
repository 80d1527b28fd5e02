package io.varve.client.internal.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.client.Clients;
import io.varve.client.ManualClientRuntime;
import io.varve.client.RawServer;
import io.varve.client.ScriptedServer;
import io.varve.client.VarveClient;
import io.varve.client.VarveEntry;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Calls and streams leave a silent node. No timeout is short enough to end their wait. */
@Timeout(60)
final class SilentNodeTest {
  private static final Duration NEVER = Duration.ofHours(1);
  private static final String STORE = "00000000000000aa";

  private final ScriptedServer n1 = new ScriptedServer().named("n1");
  private final ScriptedServer n2 = new ScriptedServer().named("n2");
  private final VarveClient client =
      Clients.build(
          VarveClient.builder(n1.uri(), n2.uri())
              .discoverNodes(false)
              .requestTimeout(NEVER)
              .idleTimeout(NEVER),
          new ManualClientRuntime().runtime());

  @AfterEach
  void stop() {
    client.close();
    n1.close();
    n2.close();
  }

  private static String entry(String key) {
    return "{'key':'" + key + "','value':'v','revision':1}";
  }

  @Test
  void write_continuesUnderTheSameCallId() {
    n1.then(
        exchange -> {
          n1.note(exchange, "");
          n2.reportSilent("n1");
        });
    n2.json(200, "{'revision':7,'created':false}");

    assertThat(client.put("k", "v").revision()).isEqualTo(7);

    assertThat(n2.callIds()).containsExactly("c1.0.1").isEqualTo(n1.callIds());
  }

  @Test
  void watch_resumesAfterItsLastEvent() {
    n1.stream("{'progress':8}");
    n2.stream("{'progress':9}");
    try (WatchStream events =
        client.watch(VarveScan.all()).progress(Duration.ofMinutes(1)).open()) {
      assertThat(events.next()).isEqualTo(new WatchEvent.Progress(STORE, 8));
      n2.reportSilent("n1");

      assertThat(events.next()).isEqualTo(new WatchEvent.Progress(STORE, 9));
    }
    assertThat(n2.asked().getLast()).contains("after=" + STORE + "-8");
  }

  @Test
  void scan_resumesAtItsRevision_withoutRepeatedOrExpiredEntries() {
    String expired = "{'key':'b','value':'v','revision':1,'expiresAt':'2001-01-01T00:00:00Z'}";
    n1.stream(entry("a"));
    n2.lines(entry("a"), expired, entry("c"), "{'done':true,'entries':3}");
    try (Stream<VarveEntry> entries = client.scanAll(VarveScan.all())) {
      Iterator<String> keys = entries.map(entry -> entry.key().text()).iterator();
      assertThat(keys.next()).isEqualTo("a");
      n2.reportSilent("n1");

      assertThat(keys).toIterable().containsExactly("c");
    }
    assertThat(n2.asked())
        .containsExactly("GET /v1/entries?revision=5&encoding=base64url&start=YQ");
  }

  @Test
  void reverseScan_resumesBelowItsLastKey() {
    n1.brokenStream(entry("ab") + '\n');
    n2.lines(entry("aa"), "{'done':true,'entries':1}");
    try (Stream<VarveEntry> entries = client.scanAll(VarveScan.prefix("a").reversed())) {
      assertThat(entries.map(entry -> entry.key().text())).containsExactly("ab", "aa");
    }
    assertThat(n2.asked().getLast()).endsWith("&start=YQ&end=YWI&reverse=true");
  }

  @Test
  void bulkLoadOfANewClient_passesOverANodeThatNeverResponds() throws IOException {
    n2.reportSilent("n3");
    n2.lines("{'chunk':1,'operations':1,'revision':7}", "{'done':true}");
    try (var hung = new RawServer();
        var fresh =
            VarveClient.builder(hung.uri(), n2.uri())
                .discoverNodes(false)
                .requestTimeout(NEVER)
                .build()) {
      assertThat(fresh.bulkLoad(Stream.of(VarveOperation.put("k", "v"))).operations()).isOne();
    }
  }
}
