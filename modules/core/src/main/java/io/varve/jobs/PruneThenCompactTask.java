package io.varve.jobs;

import io.varve.model.api.StoreException;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.prune.PruneResult;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the scheduled prune, and compacts if the prune has removed much data, so that the space of
 * deleted data is freed. A prune that has run out of time continues at once, if it has made
 * progress.
 *
 * @param store the latest store, open or not
 * @param freeBytes the free space of its disk
 * @param prunes the thread of scheduled prunes
 * @param compactions runs compactions, which may take long
 */
public record PruneThenCompactTask(
    Supplier<MvccStore> store,
    LongSupplier freeBytes,
    PruneJob pruneJob,
    JobRunner<PruneResult> prune,
    JobRunner<Long> compact,
    Executor prunes,
    Executor compactions)
    implements Runnable {
  private static final Logger log = LoggerFactory.getLogger(PruneThenCompactTask.class);

  @Override
  public void run() {
    MvccStore now = store.get();
    long examined = pruneJob.stats().work().keys();
    prune.runIfDue();
    PruneResult after = pruneJob.stats().work();
    try {
      if (!after.complete() && after.keys() > examined) {
        prunes.execute(this);
      }
      if (now.compaction().isWorthCompacting(freeBytes.getAsLong())) {
        compact.start(compactions, () -> now.compaction().compactGarbage(freeBytes.getAsLong()));
      }
    } catch (StoreException | RejectedExecutionException e) {
      log.debug(
          "A compaction is already running, or the store is closing; retrying after the next prune",
          e);
    }
  }
}
