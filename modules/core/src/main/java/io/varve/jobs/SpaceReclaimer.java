package io.varve.jobs;

import io.varve.backpressure.WriteMonitorStats;
import io.varve.model.api.StoreException;
import io.varve.mvcc.flush.FlushResult;
import io.varve.mvcc.prune.PruneResult;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reclaims disk space when the disk or the store is nearly full. A run gives up the oldest history
 * under the default retention rule, prunes, and compacts if much data was pruned. During an alarm,
 * a run also flushes, and trims the log down to its newest file. Only one run is in progress at a
 * time. Thread-safe.
 */
public final class SpaceReclaimer implements Consumer<WriteMonitorStats> {
  private static final Logger log = LoggerFactory.getLogger(SpaceReclaimer.class);

  /**
   * A compaction is started only if the pruned bytes exceed the size of the store divided by this
   * number. Smaller amounts are left to the engine's own compactions.
   */
  private static final int WORTH_COMPACTING = 16;

  private final Executor thread;
  private final Executor compactions;
  private final JobRunner<FlushResult> flush;
  private final JobRunner<PruneResult> prune;
  private final PruneJob pruneJob;
  private final JobRunner<Long> compact;
  private final AtomicBoolean isRunning = new AtomicBoolean();

  /** Bytes that had been removed when the last compaction was started here. */
  private long compactedAtBytes;

  /** Bytes of history that were given up in this shortage, and that SST files may still hold. */
  private final AtomicLong unfreedBytes = new AtomicLong();

  /**
   * Creates a reclaimer that uses these jobs.
   *
   * @param thread runs flush and prune
   * @param compactions runs compactions, which may take long
   */
  public SpaceReclaimer(
      Executor thread,
      Executor compactions,
      JobRunner<FlushResult> flush,
      JobRunner<PruneResult> prune,
      PruneJob pruneJob,
      JobRunner<Long> compact) {
    this.thread = thread;
    this.compactions = compactions;
    this.flush = flush;
    this.prune = prune;
    this.pruneJob = pruneJob;
    this.compact = compact;
  }

  /** Starts to reclaim space, unless that is in progress, and returns at once. */
  @Override
  public void accept(WriteMonitorStats seen) {
    if (seen.excessBytes() == 0 && !seen.verdict().alarm().isFull()) {
      unfreedBytes.set(0);
      return;
    }
    if (!isRunning.compareAndSet(false, true)) {
      return;
    }
    long wantedBytes = historyToGiveUp(seen);
    try {
      thread.execute(() -> reclaim(seen, wantedBytes));
    } catch (RejectedExecutionException _) {
      isRunning.set(false); // the service is stopping
    }
  }

  /**
   * Returns how many more bytes of history to give up. Because space is freed only by a compaction,
   * the result is 0 while a compaction runs. Unless an alarm is active, the history that was
   * already given up in this shortage is subtracted.
   */
  private long historyToGiveUp(WriteMonitorStats seen) {
    if (compact.isRunning()) {
      return 0;
    }
    boolean isFull = seen.verdict().alarm().isFull();
    return Math.max(0, seen.excessBytes() - (isFull ? 0 : unfreedBytes.get()));
  }

  private void reclaim(WriteMonitorStats seen, long wantedBytes) {
    try {
      boolean isFull = seen.verdict().alarm().isFull();
      if (isFull) {
        flush.runNext();
      }
      prune.runNext(
          () -> {
            PruneResult run = pruneJob.reclaimSpace(wantedBytes, isFull);
            unfreedBytes.addAndGet(
                run.complete() ? run.bytes() : Math.max(run.bytes(), wantedBytes));
            return run;
          });
      compactIfWorthwhile(seen);
    } finally {
      isRunning.set(false);
    }
  }

  /** Compacts if much was removed, and the disk has space for a second copy of the store. */
  private void compactIfWorthwhile(WriteMonitorStats seen) {
    try {
      long removed = pruneJob.removedBytes();
      compactedAtBytes = Math.min(compactedAtBytes, removed); // a reopened store counts anew
      long storeBytes = seen.reading().storeBytes();
      boolean isWorthwhile = removed - compactedAtBytes > storeBytes / WORTH_COMPACTING;
      if (isWorthwhile && seen.reading().freeBytes() > storeBytes) {
        compact.start(compactions);
        compactedAtBytes = removed;
        unfreedBytes.set(0);
      }
    } catch (StoreException e) {
      log.info(
          "Cannot start a compaction to reclaim disk space; retrying while space is short. {}",
          e.getMessage());
    }
  }
}
