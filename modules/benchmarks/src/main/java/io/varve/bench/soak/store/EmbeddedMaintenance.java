package io.varve.bench.soak.store;

import io.varve.jobs.FlushJob;
import io.varve.jobs.FlushSignal;
import io.varve.jobs.Job;
import io.varve.jobs.JobListener;
import io.varve.jobs.JobRunner;
import io.varve.jobs.PruneJob;
import io.varve.mvcc.FlushResult;
import io.varve.mvcc.gc.PruneResult;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;

/** Flushes, prunes and expires on a thread each, as the service does. */
final class EmbeddedMaintenance implements AutoCloseable {
  private static final Duration EXPIRE = Duration.ofSeconds(1);
  private static final long CLOSE_SECONDS = 60;

  private final FlushJob flushJob;
  private final PruneJob pruneJob;
  private final JobRunner<FlushResult> flush;
  private final JobRunner<PruneResult> prune;
  private final JobRunner<Integer> expire;
  private final AtomicLong failures = new AtomicLong();
  private final ScheduledExecutorService flusher = thread("soak-flush");
  private final ScheduledExecutorService pruner = thread("soak-prune");
  private final ScheduledExecutorService expirer = thread("soak-expire");

  private EmbeddedMaintenance(FlushJob flushJob, PruneJob pruneJob, IntSupplier expireOverdue) {
    this.flushJob = flushJob;
    this.pruneJob = pruneJob;
    JobListener listener = new Failures();
    this.flush = new JobRunner<>(flushJob, System::nanoTime, listener);
    this.prune = new JobRunner<>(pruneJob, System::nanoTime, listener);
    this.expire = new JobRunner<>(new ExpireJob(expireOverdue), System::nanoTime, listener);
  }

  /** Counts the runs that fail, of all jobs. */
  private final class Failures implements JobListener {
    @Override
    public void ended(String job, Duration took, boolean ok) {
      failures.addAndGet(ok ? 0 : 1);
    }
  }

  /** Ends what was open for too long. */
  private record ExpireJob(IntSupplier expireOverdue) implements Job<Integer> {
    @Override
    public String name() {
      return "expire";
    }

    @Override
    public Integer runOnce() {
      return expireOverdue.getAsInt();
    }
  }

  static EmbeddedMaintenance start(
      SoakPlan plan,
      FlushJob flushJob,
      PruneJob pruneJob,
      IntSupplier expireOverdue,
      FlushSignal signal) {
    EmbeddedMaintenance maintenance = new EmbeddedMaintenance(flushJob, pruneJob, expireOverdue);
    repeat(maintenance.flusher, maintenance.flush, plan.flush());
    repeat(maintenance.pruner, maintenance.prune, plan.prune());
    repeat(maintenance.expirer, maintenance.expire, EXPIRE);
    signal.connect(maintenance::wakeFlusher);
    return maintenance;
  }

  private static void repeat(ScheduledExecutorService thread, JobRunner<?> job, Duration pause) {
    long nanos = pause.toNanos();
    var _ = thread.scheduleWithFixedDelay(job::runIfDue, nanos, nanos, TimeUnit.NANOSECONDS);
  }

  private void wakeFlusher() {
    try {
      flusher.execute(flush::runNext);
    } catch (RejectedExecutionException _) {
      // The store is closing, which flushes it.
    }
  }

  private static ScheduledExecutorService thread(String name) {
    return Executors.newSingleThreadScheduledExecutor(
        Thread.ofPlatform().name(name).daemon().factory());
  }

  MaintenanceCounts counts() {
    return new MaintenanceCounts(
        flushJob.stats().runs(),
        pruneJob.stats().runs(),
        pruneJob.stats().work().versions(),
        failures.get());
  }

  /** Finishes what runs. */
  @Override
  public void close() {
    List<ScheduledExecutorService> threads = List.of(flusher, pruner, expirer);
    threads.forEach(ScheduledExecutorService::shutdown);
    try {
      for (ScheduledExecutorService thread : threads) {
        if (!thread.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
          throw new IllegalStateException("A job did not end within " + CLOSE_SECONDS + " s.");
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
