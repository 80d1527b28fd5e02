package io.varve.jobs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.varve.backpressure.WriteAdmission.Policy;
import io.varve.backpressure.WriteMonitorStats;
import io.varve.backpressure.WriteRules.Alarm;
import io.varve.backpressure.WriteRules.Reading;
import io.varve.backpressure.WriteRules.Verdict;
import io.varve.log.file.DiskLogDirectory;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.history.Retention;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.MvccStoreFactory;
import io.varve.mvcc.StoreCommits;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.storage.InMemoryStorageService;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.TestManager;
import io.varve.txn.TransactionSettings;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests for {@link SpaceReclaimer}. */
final class SpaceReclaimerTest {
  private static final Retention NEWEST_ALONE = new Retention(1, Duration.ZERO);
  private static final int SEGMENT_BYTES = 16 << 10;

  @TempDir private Path directory;
  private final List<Runnable> begun = new ArrayList<>();
  private MvccStore store;
  private StoreTransactionManager transactions;
  private PruneJob pruneJob;
  private JobRunner<Long> compact;
  private int compacted;
  private SpaceReclaimer maker;

  private final JobListener compactions =
      new JobListener() {
        @Override
        public void ended(String job, Duration took, boolean ok) {
          assertThat(ok).isTrue();
          compacted++;
        }
      };

  @BeforeEach
  void open() {
    store =
        MvccStoreFactory.open(
            InMemoryStorageService.create(),
            MvccSettings.defaults(directory)
                .with(
                    new CommitLogOptions(
                        new DiskLogDirectory(directory.resolve("log")), SEGMENT_BYTES)),
            InstantSource.system(),
            StoreId.of(1),
            MvccListener.NONE);
    transactions = TestManager.start(store, TransactionSettings.DEFAULTS, System::nanoTime);
    pruneJob = new PruneJob(() -> store, Duration.ofMinutes(1));
    compact = new JobRunner<>(new CompactJob(() -> store), System::nanoTime, compactions);
    maker =
        new SpaceReclaimer(
            begun::add,
            Runnable::run,
            new JobRunner<>(new FlushJob(() -> store, 0), System::nanoTime, JobListener.NONE),
            new JobRunner<>(pruneJob, System::nanoTime, JobListener.NONE),
            pruneJob,
            compact);
  }

  @AfterEach
  void close() {
    transactions.close();
    store.close();
  }

  private long put(String value) {
    return transactions
        .execute(
            TransactionOptions.DEFAULTS,
            view -> {
              view.put(Key.of("k"), Value.of(value));
              return true;
            })
        .revision()
        .value();
  }

  private static WriteMonitorStats seen(long diskFreeBytes, long storeBytes) {
    return new WriteMonitorStats(
        new Verdict(Alarm.QUOTA, Policy.OPEN),
        new Reading(diskFreeBytes, 1_000_000, 0, storeBytes, 0, 0, 0, 0),
        1_000,
        storeBytes,
        0);
  }

  private void runBegun() {
    begun.removeFirst().run();
  }

  @Test
  void reclaim_flushesAndTrimsTheLogToItsNewestFile() {
    put("x".repeat(SEGMENT_BYTES));
    put("y".repeat(SEGMENT_BYTES));
    long last = put("2");

    maker.accept(seen(1_000, 100));
    runBegun();

    assertThat(store.status().revisions().flushed().value()).isEqualTo(last);
    assertThat(pruneJob.stats().work().progress().logRecordsUpTo().value()).isBetween(2L, last);
    assertThat(pruneJob.stats().work().versions()).as("prune keeps what the settings say").isZero();
    assertThat(compacted).as("nothing was pruned").isZero();
  }

  @Test
  void accept_whileARunIsPending_startsNoSecondRun() {
    maker.accept(seen(1_000, 100));
    maker.accept(seen(1_000, 100));
    assertThat(begun).hasSize(1);
    runBegun();
    maker.accept(seen(1_000, 100));
    assertThat(begun).hasSize(1);
  }

  @Test
  void compaction_requiresEnoughPrunedBytesAndFreeSpace() {
    put("x".repeat(1_000));
    put("2");
    store.flush();
    assertThat(pruneJob.runOnce(NEWEST_ALONE, KeyRange.ALL, false).bytes())
        .isBetween(1_000L, 1_100L);

    maker.accept(seen(1_000, 10_000));
    runBegun();
    assertThat(compacted).as("no space for a second copy").isZero();
    maker.accept(seen(50_000, 40_000));
    runBegun();
    assertThat(compacted).as("next to nothing was pruned").isZero();
    maker.accept(seen(50_000, 10_000));
    runBegun();
    assertThat(compacted).isEqualTo(1);
    maker.accept(seen(50_000, 10_000));
    runBegun();
    assertThat(compacted).as("nothing was pruned since").isEqualTo(1);
  }

  @Test
  void compacts_onceManyIdempotencyRecordsHaveExpired() {
    var outcome =
        IdempotencyRecord.of(IdempotencyId.of("a", "b"), Duration.ofMillis(1), new byte[5_000]);
    StoreCommits.keep(store, outcome);
    store.flush();
    await().until(() -> store.expiries().expireIdempotencyRecords() == 1);

    maker.accept(seen(50_000, 10_000));
    runBegun();

    assertThat(compacted).isOne();
  }

  @Test
  void accept_duringShutdown_doesNothing() {
    SpaceReclaimer stopping =
        new SpaceReclaimer(
            _ -> {
              throw new RejectedExecutionException("stopping");
            },
            Runnable::run,
            new JobRunner<>(new FlushJob(() -> store, 0), System::nanoTime, JobListener.NONE),
            new JobRunner<>(pruneJob, System::nanoTime, JobListener.NONE),
            pruneJob,
            compact);
    stopping.accept(seen(1_000, 100));
    stopping.accept(seen(1_000, 100));
    assertThat(pruneJob.stats().runs()).isZero();
  }
}
