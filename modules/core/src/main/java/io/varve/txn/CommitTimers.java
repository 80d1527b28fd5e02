package io.varve.txn;

import io.varve.commit.CommitPipeline;
import io.varve.model.api.Durability;
import io.varve.mvcc.MvccStore;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Syncs the log on its interval, and notices commits that the log does not confirm in time. */
final class CommitTimers implements AutoCloseable {
  private static final long RECORD_SYNCED_INTERVAL_MS = 1000;

  private final ScheduledExecutorService syncs = timer("varve-log-sync");

  /** A timer of its own, because a sync may hang for as long as the disk does. */
  private final ScheduledExecutorService rounds = timer("varve-commit-watch");

  CommitTimers(MvccStore store, TransactionSettings settings) {
    if (store.durability() == Durability.SYNC_ON_INTERVAL) {
      every(settings.syncInterval().toMillis(), store::syncLog);
    }
    every(RECORD_SYNCED_INTERVAL_MS, store::recordSyncedRevision);
    long roundNanos =
        Math.max(1, settings.commitTimeout().toNanos() / CommitPipeline.ROUNDS_TO_WAIT);
    var _ =
        rounds.scheduleAtFixedRate(
            store.commits()::endRound, roundNanos, roundNanos, TimeUnit.NANOSECONDS);
  }

  private static ScheduledExecutorService timer(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        Thread.ofPlatform().name(name).daemon().factory());
  }

  /** Runs {@code work} periodically until it throws, after which the store refuses writes. */
  private void every(long periodMs, Runnable work) {
    var _ = syncs.scheduleWithFixedDelay(work, periodMs, periodMs, TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    rounds.close();
    syncs.close();
  }
}
