package io.varve.aging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.ServerProcess;
import io.varve.client.VarveClient;
import io.varve.client.VarveScan;
import io.varve.client.VarveValue;
import io.varve.client.lock.HeldLock;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import io.varve.client.queue.VarveQueue;
import io.varve.client.watch.WatchEvent;
import io.varve.client.watch.WatchStream;
import java.net.URI;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** What a small team does through the Java client. Its live data keeps its size. */
final class HttpTeam implements AutoCloseable {
  static final int JOBS_PER_DAY = 24;
  private static final int SETTINGS = 5;

  /** Fills the log, so that it is trimmed also without a restart. */
  private static final String REPORT = "x".repeat(8_000);

  private final VarveClient varve;
  private final VarveQueue queue;
  private final QueueConsumer consumer;
  private final WatchStream quiet;
  private final CompletableFuture<Long> quietChange;
  private volatile long quietPosition;

  HttpTeam(URI server) {
    varve = VarveClient.connect(server);
    queue = varve.queue("team/queue");
    consumer = queue.consumer();
    quiet = varve.watch(VarveScan.prefix("quiet/")).progress(Duration.ofSeconds(1)).open();
    quietChange = CompletableFuture.supplyAsync(this::followQuiet, Thread::startVirtualThread);
  }

  private long followQuiet() {
    while (true) {
      switch (quiet.next()) {
        case WatchEvent.Commit commit -> {
          return commit.revision();
        }
        case WatchEvent.Progress progress -> quietPosition = progress.revision();
        default -> {}
      }
    }
  }

  void configure(int hour) {
    var _ = varve.put("team/report/latest", hour + REPORT);
    if (hour % 6 == 0) {
      var _ = varve.withMessage("Change " + hour).put("team/config/" + hour % SETTINGS, "v" + hour);
    }
    if (hour % 24 == 0) {
      var _ = varve.admin().createHold(Duration.ofHours(6));
    }
  }

  void logIn(int hour) {
    VarveValue session = VarveValue.text("user").expiringAfter(Duration.ofMinutes(30));
    var _ = varve.put("team/sessions/" + hour, session);
    var _ =
        varve.runJson(
            "{\"success\":[{\"add\":{\"key\":\"team/logins/all\",\"delta\":1}}]}", "login-" + hour);
  }

  void workUnderLock() throws InterruptedException {
    workUnderLock(varve, "team/");
  }

  static void workUnderLock(VarveClient varve, String prefix) throws InterruptedException {
    try (HeldLock lock = varve.lock(prefix + "locks/cron").acquire()) {
      var _ =
          varve.transact(
              transaction -> {
                lock.fence(transaction);
                transaction.put(prefix + "cron/token", Long.toString(lock.token()));
                return true;
              });
    }
  }

  void addJob() {
    var _ = queue.add(VarveValue.text("m".repeat(100)));
  }

  void finishJob() throws InterruptedException {
    try (QueueJob job = consumer.poll(ServerProcess.PATIENCE).orElseThrow()) {
      assertThat(job.acknowledge()).isTrue();
    }
  }

  /** The client pauses in real time before it reconnects, which must not become weeks. */
  void awaitQuietWatch(long revision) {
    await()
        .atMost(ServerProcess.PATIENCE)
        .until(() -> quietChange.isDone() || quietPosition >= revision);
    assertThat(quietChange).isNotDone();
  }

  void assertIntact(int hours) {
    assertThat(quietChange).isNotDone();
    long changed = varve.put("quiet/key", "at last").revision();
    assertThat(quietChange).succeedsWithin(ServerProcess.PATIENCE).isEqualTo(changed);
    assertThat(queue.size()).isZero();
    assertThat(varve.get("team/logins/all").orElseThrow().value().text())
        .isEqualTo(Integer.toString(hours));
    assertThat(varve.count(VarveScan.prefix("team/config/"))).isEqualTo(SETTINGS);
  }

  @Override
  public void close() {
    quiet.close();
    consumer.close();
    varve.close();
  }
}
