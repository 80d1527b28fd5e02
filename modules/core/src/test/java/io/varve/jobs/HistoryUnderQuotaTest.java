package io.varve.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.backpressure.WriteAdmission;
import io.varve.backpressure.WriteMonitorStats;
import io.varve.backpressure.WriteRules;
import io.varve.log.LogRetention;
import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.RetentionStatus;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.store.StoreManager;
import io.varve.store.TestSessions;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.coordination.NewJob;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The monitor and the reclaimer give up history before the quota refuses a write. */
final class HistoryUnderQuotaTest {
  private static final long QUOTA_BYTES = 32 << 20;
  private static final int VALUE_BYTES = 256 << 10;

  @TempDir private Path directory;
  private final Random random = new Random(1);
  private final List<Runnable> compactions = new ArrayList<>();
  private volatile Instant now = Instant.parse("2026-01-01T00:00:00Z");
  private StoreManager stores;
  private WriteMonitor monitor;
  private SpaceReclaimer reclaimer;

  @BeforeEach
  void open() {
    var rule = new RetentionPolicy.Rule(Key.of("config/"), 1, null);
    MvccSettings settings =
        MvccSettings.defaults(directory)
            .with(Durability.FLUSH_ONLY)
            .with(new RetentionPolicy(1, null, null, List.of(rule)));
    var engine = RocksDbSettings.defaults(directory.resolve("db"));
    stores =
        TestSessions.open(
            (listener, before) ->
                MvccStoreFactory.open(
                    RocksDbStorageService.open(engine),
                    settings
                        .with(new CommitLogOptions(settings.logs().directory(), 512 << 10))
                        .with(new LogRetention(Duration.ZERO, 1)),
                    () -> now,
                    StoreId.of(1),
                    listener,
                    before),
            MvccListener.NONE);
    PruneJob prune = new PruneJob(stores::store, Duration.ofMinutes(1));
    reclaimer =
        new SpaceReclaimer(
            Runnable::run,
            compactions::add,
            runner(new FlushJob(stores::store, 0)),
            runner(prune),
            prune,
            runner(new CompactJob(stores::store)));
    var rules = new WriteRules(0, QUOTA_BYTES, 1_000, 2_000, 1L << 34, 1L << 36);
    monitor =
        new WriteMonitor(
            stores,
            new WriteAdmission(),
            rules,
            List.of(directory),
            reclaimer,
            () -> now.getEpochSecond() * 1_000_000_000L);
  }

  @AfterEach
  void close() {
    stores.close();
  }

  private static <R> JobRunner<R> runner(Job<R> job) {
    return new JobRunner<>(job, System::nanoTime, JobListener.NONE);
  }

  /** Writes and flushes a value, and lets a minute pass. */
  private Revision write(String key) {
    byte[] bytes = new byte[VALUE_BYTES];
    random.nextBytes(bytes);
    var _ = StoreCommits.commit(stores.store(), new Write(Key.of(key), Value.wrap(bytes, null)));
    Revision written = stores.store().visible();
    var _ = stores.store().flush();
    awaitEngineIdle();
    now = now.plusSeconds(60);
    return written;
  }

  /** A compaction that RocksDB has begun by itself would change the size at any later moment. */
  private void awaitEngineIdle() {
    await()
        .pollInterval(Duration.ofMillis(2))
        .until(
            () -> stores.store().storage().stats(),
            engine ->
                engine.compactions().pendingBytes() == 0
                    && engine.compactions().running() == 0
                    && engine.totalSstBytes() == engine.liveSstBytes());
  }

  private WriteMonitorStats check() {
    var _ = stores.store().prune(PruneRequest.scheduled(Duration.ofMinutes(1)));
    WriteMonitorStats seen = monitor.runOnce();
    assertThat(seen.verdict().alarm()).isEqualTo(WriteRules.Alarm.NONE);
    return seen;
  }

  /** Leaves history below its own bound, and fills the store with keys that stay. */
  private void fillUntilSpaceIsShort() {
    for (int i = 0; i < 24; i++) {
      write(i < 3 ? "config/flag" : "busy");
    }
    for (int i = 0; check().excessBytes() == 0; i++) {
      assertThat(stores.store().retention().status().ranges())
          .noneMatch(RetentionStatus.Range::isShortened);
      write("live/" + i);
    }
  }

  @Test
  void oldestHistoryOfTheDefaultRule_isPrunedOnceBeforeTheAlarm() {
    fillUntilSpaceIsShort();
    RetentionStatus relieved = stores.store().retention().status();

    assertThat(relieved.maxHistoryBytes()).isEqualTo(QUOTA_BYTES / 4);
    assertThat(relieved.ranges())
        .extracting(RetentionStatus.Range::isShortened)
        .startsWith(true, false);
    assertThat(relieved.ranges().get(1).historyBytes()).isGreaterThan(2L * VALUE_BYTES);
    assertThat(relieved.ranges().getFirst().historyBytes())
        .isBetween((long) VALUE_BYTES, 10L * VALUE_BYTES);

    now = now.plusSeconds(60);
    assertThat(check().excessBytes()).as("until the compaction has run").isPositive();
    compactions.removeFirst().run();
    assertThat(check().excessBytes()).isZero();
    assertThat(stores.store().retention().status().historyBytes())
        .isEqualTo(relieved.historyBytes());
  }

  /** Returns the bytes of history after a shortage on a disk that has no room for a compaction. */
  private long historyAfterShortage(long excessBytes) {
    var reading = new WriteRules.Reading(0, QUOTA_BYTES, 0, QUOTA_BYTES, 0, 0, 0, 0);
    reclaimer.accept(new WriteMonitorStats(WriteRules.Verdict.OK, reading, 0, 0, excessBytes));
    return stores.store().retention().status().historyBytes();
  }

  @Test
  void burstOfOneKey_losesItsNewestHistory_andItsNeighborLosesNone() {
    Instant start = now;
    Revision neighbor = write("neighbor/key");
    write("neighbor/key");
    for (int i = 0; i < 60; i++) {
      now = start;
      write("busy");
    }
    now = start;
    assertThat(historyAfterShortage(0)).as("while there is space").isGreaterThan(14L << 20);

    assertThat(historyAfterShortage(8 << 20)).isLessThan(8L << 20);
    assertThat(
            stores.store().retention().safePoints().highest(KeyRange.prefix(Key.of("neighbor/"))))
        .isLessThan(neighbor.value());
  }

  @Test
  void storeThatNewKeysHaveFilled_keepsTheLittleHistoryOfItsNeighbor() {
    for (int i = 0; i < 6; i++) {
      write("neighbor/key");
    }
    for (int i = 0; i < 110; i++) {
      write("uploads/" + i);
    }

    assertThat(historyAfterShortage(8 << 20)).isGreaterThan(5L * VALUE_BYTES);
  }

  @Test
  void finishedJobs_areCompactedAwayAtOnce() {
    StoreTransactionManager transactions = stores.current().transactions();
    byte[] bytes = new byte[4 << 20];
    random.nextBytes(bytes);
    var job = new NewJob(new ResourceName("work"), Value.wrap(bytes, null), Duration.ZERO, null);
    var _ =
        transactions.execute(
            TransactionOptions.DEFAULTS, view -> view.enqueue(job), _ -> List.of());
    var _ = stores.store().flush();
    var _ = transactions.coordinator().queues().purge(KeyRange.ALL);
    var _ = stores.store().flush();

    var reading = new WriteRules.Reading(1L << 30, 1L << 30, 0, bytes.length, 0, 0, 0, 0);
    reclaimer.accept(new WriteMonitorStats(WriteRules.Verdict.OK, reading, 0, 0, 1));

    assertThat(compactions).hasSize(1);
    compactions.removeFirst().run();
    assertThat(stores.store().storage().stats().liveSstBytes()).isLessThan(1 << 20);
  }

  @Test
  void continuingSpaceShortage_prunesHistoryOnlyOnce() {
    for (int i = 0; i < 24; i++) {
      write("busy");
    }
    long before = historyAfterShortage(0);
    long relieved = historyAfterShortage(1 << 20);

    assertThat(before - relieved).isBetween(1L << 20, 2L << 20);
    assertThat(historyAfterShortage(1 << 20)).isEqualTo(relieved);
    assertThat(historyAfterShortage(0)).isEqualTo(relieved);
    assertThat(historyAfterShortage(1 << 20)).as("another shortage").isLessThan(relieved);
  }
}
