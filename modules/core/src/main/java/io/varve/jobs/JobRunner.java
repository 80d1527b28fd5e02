package io.varve.jobs;

import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one job, never twice at a time. Thread-safe.
 *
 * @param <R> the result of a run
 */
public final class JobRunner<R> {
  private static final Logger log = LoggerFactory.getLogger(JobRunner.class);

  private final Job<R> job;
  private final LongSupplier nanoTime;
  private final JobListener listener;

  /**
   * Held during a run. The thread that runs the job releases it, although another thread may have
   * acquired it.
   */
  private final Semaphore running = new Semaphore(1, true);

  /**
   * Why the last run failed, or empty if the run succeeded. Kept to avoid repeating the same log
   * line, because some jobs run every second.
   */
  private volatile String lastFailure = "";

  public JobRunner(Job<R> job, LongSupplier nanoTime, JobListener listener) {
    this.job = job;
    this.nanoTime = nanoTime;
    this.listener = listener;
  }

  /** Runs the job on schedule: if it is due, and not running already. A failure is only logged. */
  public void runIfDue() {
    if (!running.tryAcquire()) {
      listener.skipped(job.name());
      return;
    }
    logged(
        () -> {
          if (job.isDue()) {
            timed(job::runOnce);
          } else {
            listener.idle(job.name());
          }
        });
  }

  boolean isRunning() {
    return running.availablePermits() == 0;
  }

  /** Waits for a run in progress to end, then runs the job. A failure is only logged. */
  public void runNext() {
    runNext(job::runOnce);
  }

  /** Runs {@link Job#runOnRequest}, and otherwise as {@link #runNext()}. */
  void runOnRequest() {
    runNext(job::runOnRequest);
  }

  /** Runs {@code variant} in place of the job's usual work, and otherwise as {@link #runNext()}. */
  public void runNext(Supplier<R> variant) {
    running.acquireUninterruptibly();
    logged(() -> timed(variant));
  }

  /**
   * Runs the job for an operator, and rethrows its failure. Throws JOB_RUNNING if it is running.
   */
  public R runNow() {
    return runNow(job::runOnce);
  }

  /** Runs {@code variant} in place of the job's usual work, and otherwise as {@link #runNow()}. */
  public R runNow(Supplier<R> variant) {
    if (!running.tryAcquire()) {
      throw StoreErrors.jobRunning(job.name());
    }
    try {
      return timed(variant);
    } finally {
      running.release();
    }
  }

  /**
   * Starts the job on {@code thread}, for an operator who does not wait. Throws JOB_RUNNING if it
   * is running already. A failure of the job is only logged.
   */
  public void start(Executor thread) {
    start(thread, job::runOnce);
  }

  /** Starts {@code variant} in place of the job's usual work. */
  void start(Executor thread, Supplier<R> variant) {
    if (!running.tryAcquire()) {
      throw StoreErrors.jobRunning(job.name());
    }
    try {
      thread.execute(() -> runStarted(variant));
    } catch (RuntimeException | Error e) {
      running.release();
      throw e;
    }
  }

  private void runStarted(Supplier<R> work) {
    try {
      timed(work);
      log.info("The {} job is done.", job.name());
    } catch (RuntimeException e) {
      if (e instanceof StoreException ours && ours.code() == ErrorCode.SHUTTING_DOWN) {
        log.info("The {} job ends early: the service is stopping.", job.name());
      } else {
        log.error("The {} job failed.", job.name(), e);
      }
    } finally {
      running.release();
    }
  }

  /** Does a run for which {@link #running} was acquired, logs its failure, and releases it. */
  private void logged(Runnable run) {
    try {
      run.run();
      lastFailure = "";
    } catch (RuntimeException e) {
      ErrorCode code = e instanceof StoreException ours ? ours.code() : ErrorCode.INTERNAL_ERROR;
      String failure =
          code == ErrorCode.STORE_UNAVAILABLE ? String.valueOf(e.getMessage()) : code.name();
      if (code == ErrorCode.SHUTTING_DOWN) {
        log.info("The {} job no longer runs: the service is stopping.", job.name());
      } else if (code.retryable() && code != ErrorCode.STORAGE_IO) {
        if (!failure.equals(lastFailure)) {
          log.warn(
              "The {} job could not run, and is retried at its next interval. {}",
              job.name(),
              e.getMessage());
        }
      } else if (code == ErrorCode.INTERNAL_ERROR || !failure.equals(lastFailure)) {
        log.error("The {} job failed, and is retried at its next interval.", job.name(), e);
      }
      lastFailure = failure;
    } finally {
      running.release();
    }
  }

  private R timed(Supplier<R> work) {
    listener.started(job.name());
    long started = nanoTime.getAsLong();
    boolean ok = false;
    try {
      R result = work.get();
      ok = true;
      return result;
    } finally {
      listener.ended(job.name(), Duration.ofNanos(nanoTime.getAsLong() - started), ok);
    }
  }
}
