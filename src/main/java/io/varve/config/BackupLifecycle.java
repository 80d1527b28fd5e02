package io.varve.config;

import io.varve.backpressure.WriteMonitorStats;
import io.varve.backup.ContinuousBackup;
import io.varve.jobs.WriteMonitor;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the continuous backup, and uploads the last commits once the web server has stopped. */
final class BackupLifecycle extends OneTimeLifecycle {
  private static final Logger log = LoggerFactory.getLogger(BackupLifecycle.class);

  /** The interval between checks of whether a checkpoint is due and the disk is full. */
  private static final long CHECK_MS = 250;

  /** A short retry delay, so that one failed upload does not double the possible data loss. */
  private static final long RETRY_MS = 1000;

  /** How long a stopping service waits for the bucket. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(5);

  /** One thread each for uploading the log, uploading checkpoints, and checking the disk. */
  private static final int THREADS = 3;

  private final ContinuousBackup backup;
  private final Duration logInterval;
  private final WriteMonitor monitor;
  private final ScheduledThreadPoolExecutor threads =
      new ScheduledThreadPoolExecutor(
          THREADS, Thread.ofPlatform().name("varve-backup-", 1).daemon().factory());
  private volatile long logBeganNanos;
  private volatile boolean hasLogFailed;

  BackupLifecycle(ContinuousBackup backup, Duration logInterval, WriteMonitor monitor) {
    super(Phase.FEATURES);
    this.backup = backup;
    this.logInterval = logInterval;
    this.monitor = monitor;
  }

  @Override
  void onStart() {
    log.info("Backing up to {} every {} ms", backup.location(), logInterval.toMillis());
    logBeganNanos = System.nanoTime() - logInterval.toNanos();
    repeat(this::checkLog);
    repeat(this::checkCheckpoint);
    repeat(this::checkDisk);
  }

  /** Repeats a task. Each run returns the milliseconds from its start to the next run. */
  private void repeat(LongSupplier task) {
    threads.execute(
        () -> {
          long beganNanos = System.nanoTime();
          long periodMs = RETRY_MS;
          try {
            periodMs = task.getAsLong();
          } finally {
            long leftNanos =
                TimeUnit.MILLISECONDS.toNanos(periodMs) - (System.nanoTime() - beganNanos);
            try {
              var _ = threads.schedule(() -> repeat(task), leftNanos, TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException _) {
              // The service stops.
            }
          }
        });
  }

  /** Uploads the log if that is due, which is sooner after a failure or on a full disk. */
  private long checkLog() {
    boolean isUrgent = hasLogFailed || monitor.stats().verdict().alarm().isFull();
    long periodMs = Math.min(logInterval.toMillis(), isUrgent ? RETRY_MS : Long.MAX_VALUE);
    long leftMs = periodMs - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - logBeganNanos);
    if (leftMs > 0) {
      return Math.min(leftMs, CHECK_MS);
    }
    logBeganNanos = System.nanoTime();
    hasLogFailed = !backup.uploadLog();
    return 0;
  }

  private long checkCheckpoint() {
    backup.uploadCheckpointIfDue();
    return CHECK_MS;
  }

  private long checkDisk() {
    WriteMonitorStats disk = monitor.stats();
    backup.setDiskState(disk.excessBytes() > 0, disk.verdict().alarm().isFull());
    return CHECK_MS;
  }

  @Override
  void onStop() {
    try {
      if (!Thread.ofPlatform()
          .name("varve-backup-last")
          .daemon()
          .start(backup::uploadLog)
          .join(STOP_TIMEOUT)) {
        log.warn("Stopping before the last commits are in the backup; the next start uploads them");
      }
      // No interrupt: it would close the files of the store that a thread is reading or syncing.
      threads.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
      threads.shutdown();
      backup.close();
      var _ = threads.awaitTermination(1, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
