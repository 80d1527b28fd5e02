package io.varve.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.VarveClient;
import io.varve.client.VarveOperation;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.admin.PruneOptions;
import io.varve.client.lock.VarveLock;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import io.varve.spring.listener.VarveChangeListener;
import io.varve.spring.listener.VarveListenerAutoConfiguration;
import io.varve.spring.listener.VarveListenerRegistry;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** {@link VarveChangeListener} against a real server. */
@ExtendWith(SharedServer.Resolver.class)
@Timeout(120)
@Tag("system")
final class ChangeListenerIT {
  private static final String NAME = "pay/listeners/revenue";

  private VarveClient client;
  private final ApplicationContextRunner empty;
  private final ApplicationContextRunner application;
  private final AtomicInteger resets = new AtomicInteger();
  private final AtomicInteger counts = new AtomicInteger();

  /** The call of {@code count} that throws after its write. */
  private volatile int failingCount;

  private final class Observed extends Revenue {
    Observed() {
      super(new VarveTemplate(client));
    }

    @Override
    void count(VarveValue value, int sign) {
      super.count(value, sign);
      if (counts.incrementAndGet() == failingCount) {
        throw new AssertionError("The listener fails.");
      }
    }

    @Override
    void clear() {
      super.clear();
      resets.incrementAndGet();
    }
  }

  ChangeListenerIT(SharedServer server) {
    client = server.client();
    empty =
        new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(VarveListenerAutoConfiguration.class))
            .withBean(VarveClient.class, () -> client, bean -> bean.setDestroyMethodName(""));
    application = empty.withBean(Revenue.class, Observed::new);
  }

  @BeforeEach
  void clear() {
    client.deleteRange(VarveScan.prefix("pay/"));
  }

  private VarveOperation.Put order(int id, long amount) {
    return VarveOperation.put("pay/orders/" + id, client.toJson(new Revenue.Order("a", amount)));
  }

  private void awaitRevenue(long expected) {
    await()
        .atMost(ServerProcess.PATIENCE)
        .untilAsserted(
            () -> {
              assertThat(client.get("pay/revenue/a", Long.class)).contains(expected);
              assertThat(client.get(NAME)).isPresent();
            });
  }

  @Test
  void listener_buildsFromASnapshot_followsChanges_andResumes() {
    client.batch(IntStream.range(0, 1_200).mapToObj(id -> order(id, 1)).toList());
    application.run(
        _ -> {
          awaitRevenue(1_200);
          client.batch(order(0, 11), VarveOperation.delete("pay/orders/1"));
          awaitRevenue(1_209);
        });
    client.batch(order(2, 101));
    application.run(_ -> awaitRevenue(1_309));

    assertThat(resets).hasValue(1);
    assertThat(client.get(NAME).orElseThrow().revision())
        .isEqualTo(client.get("pay/revenue/a").orElseThrow().revision());
  }

  @Test
  void failure_discardsTheWrites_andTheChangeIsTriedAgain() {
    client.batch(order(0, 1));
    failingCount = 3;
    application.run(
        _ -> {
          awaitRevenue(1);
          client.batch(order(1, 10), order(2, 100));
          awaitRevenue(111);
        });
    assertThat(counts).hasValue(5);
    assertThat(resets).hasValue(1);
  }

  @Test
  void secondInstance_waits_andTakesOver() {
    client.batch(order(0, 1));
    VarveLock lock = client.lock(NAME);
    application.run(
        first -> {
          awaitRevenue(1);
          application.run(
              _ -> {
                await().until(() -> lock.status().waiters().size() == 1);
                client.batch(order(1, 10));
                awaitRevenue(11);
                first.getBean(VarveListenerRegistry.class).stop(NAME).join();
                client.batch(order(2, 100));
                awaitRevenue(111);
              });
        });
    assertThat(counts).hasValue(3);
  }

  @Test
  void holder_thatHasLostItsLock_commitsNothing() {
    client.batch(order(0, 1));
    VarveLock lock = client.lock(NAME);
    application.run(
        _ -> {
          awaitRevenue(1);
          assertThat(lock.revoke(lock.holder().orElseThrow().token())).isTrue();
          try (var _ = lock.acquire()) {
            client.batch(order(1, 10));
            await().atMost(ServerProcess.PATIENCE).until(() -> !lock.status().waiters().isEmpty());
            assertThat(client.get("pay/revenue/a", Long.class)).contains(1L);
          }
          awaitRevenue(11);
        });
  }

  @Test
  void rangeDelete_hugeCommit_andDeletedPosition_causeARebuild() {
    client.batch(order(1, 1), order(2, 10));
    application.run(
        _ -> {
          awaitRevenue(11);
          client.deleteRange(VarveScan.prefix("pay/orders/1"));
          awaitRevenue(10);
          client.batch(IntStream.rangeClosed(0, 10_000).mapToObj(id -> order(id, 1)).toList());
          awaitRevenue(10_001);
          client.delete(NAME);
          client.batch(order(0, 2));
          awaitRevenue(10_002);
        });
    assertThat(resets).hasValue(4);
  }

  @Test
  void prunedPosition_causesARebuild() {
    client.batch(order(0, 1), order(1, 10));
    application.run(_ -> awaitRevenue(11));
    client.delete("pay/orders/0");
    client.batch(order(1, 20));
    client.batch(order(1, 30));
    client.admin().flush();
    client.admin().prune(PruneOptions.DEFAULT.keeping(1, Duration.ZERO));

    application.run(_ -> awaitRevenue(30));
    assertThat(resets).hasValue(2);
  }

  @Test
  void rebuild_includesAnExpiredKey_thatALaterChangeReplaces(@TempDir Path directory)
      throws IOException {
    try (var server =
            ServerProcess.start(
                directory, "server", List.of("-Xmx256m"), "--override.JobIntervals.expire=1d");
        var own = VarveClient.connect(URI.create("http://127.0.0.1:" + server.port()))) {
      client = own;
      client.put("pay/orders/0", order(0, 100).value().expiringAfter(Duration.ofMillis(1)));
      await().until(() -> client.get("pay/orders/0").isEmpty());
      client.batch(order(1, 1));
      application.run(
          _ -> {
            await().atMost(ServerProcess.PATIENCE).until(() -> client.get(NAME).isPresent());
            client.batch(order(0, 10));
            awaitRevenue(11);
          });
    }
  }

  @Test
  void idleStore_getsNoCommits() {
    client.batch(order(0, 1));
    application.run(
        _ -> {
          awaitRevenue(1);
          long revision = client.put("pay/other", "").revision();
          var watch = client.watch(VarveScan.key(NAME)).after(revision);
          // Longer than the interval of the listener's own watch.
          try (WatchStream events = watch.progress(Duration.ofSeconds(12)).open()) {
            assertThat(events.next()).isInstanceOf(WatchEvent.Progress.class);
          }
        });
  }

  static final class NameInPrefix {
    @VarveChangeListener(name = "a/position", prefix = "a/", reset = "clear")
    void project(WatchEvent.Change change) {}

    void clear() {}
  }

  static final class NoReset {
    @VarveChangeListener(name = "b", prefix = "a/", reset = "clear")
    void project(WatchEvent.Change change) {}
  }

  static final class OtherParameter {
    @VarveChangeListener(name = "b", prefix = "a/", reset = "clear")
    void project(String change) {}

    void clear() {}
  }

  @Test
  void invalidListener_failsTheStart() {
    assertRefused(empty.withBean(NameInPrefix.class), "must be a key outside the prefix");
    assertRefused(empty.withBean(NoReset.class), "has no method clear()");
    assertRefused(empty.withBean(OtherParameter.class), "one parameter: WatchEvent.Change");
    assertRefused(application.withBean("twin", Revenue.class, Observed::new), "Another listener");
  }

  private static void assertRefused(ApplicationContextRunner runner, String reason) {
    runner.run(
        context ->
            assertThat(context)
                .getFailure()
                .hasMessageContainingAll("@VarveChangeListener", reason));
  }
}
