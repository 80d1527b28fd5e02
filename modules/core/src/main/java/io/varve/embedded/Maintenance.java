package io.varve.embedded;

import io.varve.backpressure.WriteAdmission;
import io.varve.backpressure.WriteRules;
import io.varve.jobs.CompactJob;
import io.varve.jobs.ExpiryJob;
import io.varve.jobs.FlushJob;
import io.varve.jobs.FlushSignal;
import io.varve.jobs.Job;
import io.varve.jobs.JobListener;
import io.varve.jobs.JobRunner;
import io.varve.jobs.PruneJob;
import io.varve.jobs.PruneThenCompactTask;
import io.varve.jobs.SpaceReclaimer;
import io.varve.jobs.WriteMonitor;
import io.varve.store.StoreManager;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the jobs of an embedded store, each on a daemon thread. In the server, Spring schedules the
 * same jobs.
 */
final class Maintenance {
  private static final Logger log = LoggerFactory.getLogger(Maintenance.class);

  private static final long DISK_RESERVE_BYTES = 1L << 30;

  private final ScheduledExecutorService flushes = scheduler("varve-flush");
  private final ScheduledExecutorService prunes = scheduler("varve-prune");
  private final ScheduledExecutorService expiries = scheduler("varve-expire");
  private final ScheduledExecutorService monitors = scheduler("varve-monitor");

  private final JobListener listener;

  Maintenance(JobListener listener) {
    this.listener = listener;
  }

  /** Starts the jobs. The disk has been checked once when this method returns. */
  void start(
      StoreManager stores,
      WriteAdmission admission,
      FlushSignal signal,
      Path directory,
      Options options) {
    var pruneJob = new PruneJob(stores::store, PruneJob.BUDGET);
    // However little there is to flush, because prune sees only what is flushed.
    var flush = runner(new FlushJob(stores::store, 0));
    var prune = runner(pruneJob);
    var compact = runner(new CompactJob(stores::store));
    var monitor =
        new WriteMonitor(
            stores,
            admission,
            WriteRules.of(DISK_RESERVE_BYTES, options.maxStoreBytes),
            List.of(directory),
            new SpaceReclaimer(prunes, CompactJob.THREAD, flush, prune, pruneJob, compact),
            System::nanoTime);
    var pruneThenCompact =
        new PruneThenCompactTask(
            () -> stores.latest().store(),
            monitor::spareBytes,
            pruneJob,
            prune,
            compact,
            prunes,
            CompactJob.THREAD);
    var monitorRunner = runner(monitor);

    monitorRunner.runIfDue();
    signal.connect(flushes, flush);
    repeat(flushes, options.maintenanceInterval, flush::runIfDue);
    repeat(prunes, options.maintenanceInterval, pruneThenCompact);
    repeat(expiries, ExpiryJob.INTERVAL, runner(new ExpiryJob(stores, null))::runIfDue);
    repeat(monitors, WriteMonitor.INTERVAL, monitorRunner::runIfDue);
  }

  /**
   * Stops scheduling the jobs. A flush or a prune that is already running continues, and closing
   * the store waits for it.
   */
  void stop() {
    List.of(monitors, expiries, prunes, flushes).forEach(ScheduledExecutorService::shutdown);
  }

  private <R> JobRunner<R> runner(Job<R> job) {
    return new JobRunner<>(job, System::nanoTime, listener);
  }

  private static ScheduledExecutorService scheduler(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        Thread.ofPlatform().name(name).daemon().factory());
  }

  private static void repeat(ScheduledExecutorService scheduler, Duration interval, Runnable job) {
    Runnable guarded =
        () -> {
          try {
            job.run();
          } catch (RuntimeException | Error e) { // the scheduler would never run the job again
            log.error("A job of the store failed, and is retried at its next interval.", e);
          }
        };
    var _ =
        scheduler.scheduleWithFixedDelay(
            guarded, interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
  }
}
