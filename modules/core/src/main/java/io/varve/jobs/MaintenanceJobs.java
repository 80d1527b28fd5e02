package io.varve.jobs;

import io.varve.backpressure.WriteMonitorStats;
import io.varve.mvcc.flush.FlushResult;
import io.varve.mvcc.prune.PruneResult;
import io.varve.store.StoreManager;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * The jobs that every store needs, connected to each other. The server and the library add only the
 * threads and the intervals.
 *
 * @param prune runs a prune alone, whereas {@code scheduledPrune} also compacts if that pays
 */
public record MaintenanceJobs(
    JobRunner<FlushResult> flush,
    JobRunner<PruneResult> prune,
    JobRunner<Long> compact,
    JobRunner<Integer> expire,
    JobRunner<WriteMonitorStats> monitor,
    WriteMonitor writeMonitor,
    PruneThenCompactTask scheduledPrune) {

  /**
   * Connects the jobs of a store.
   *
   * @param newMonitor creates the monitor that reports to the given reclaimer
   * @param prunes the thread of scheduled prunes
   */
  public static MaintenanceJobs of(
      StoreManager stores,
      FlushJob flushJob,
      PruneJob pruneJob,
      ExpiryJob expiryJob,
      Function<SpaceReclaimer, WriteMonitor> newMonitor,
      Executor prunes,
      JobListener listener) {
    var flush = new JobRunner<>(flushJob, System::nanoTime, listener);
    var prune = new JobRunner<>(pruneJob, System::nanoTime, listener);
    var compact = new JobRunner<>(new CompactJob(stores::store), System::nanoTime, listener);
    WriteMonitor monitor =
        newMonitor.apply(
            new SpaceReclaimer(prunes, CompactJob.THREAD, flush, prune, pruneJob, compact));
    return new MaintenanceJobs(
        flush,
        prune,
        compact,
        new JobRunner<>(expiryJob, System::nanoTime, listener),
        new JobRunner<>(monitor, System::nanoTime, listener),
        monitor,
        new PruneThenCompactTask(
            () -> stores.latest().store(),
            monitor::spareBytes,
            pruneJob,
            prune,
            compact,
            prunes,
            CompactJob.THREAD));
  }
}
