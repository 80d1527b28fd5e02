package io.varve.schedules;

import io.varve.jobs.JobRunner;
import io.varve.jobs.LeaseSweep;
import io.varve.jobs.MaintenanceJobs;
import org.springframework.scheduling.annotation.Scheduled;

/** Runs the jobs at their intervals. Each job has its own scheduler, so no job delays another. */
public record JobSchedules(
    MaintenanceJobs jobs, LeaseSweep leases, JobRunner<Long> scrubs, JobRunner<Long> erasures) {
  public static final String FLUSH_SCHEDULER = "flushScheduler";
  public static final String PRUNE_SCHEDULER = "pruneScheduler";
  public static final String EXPIRE_SCHEDULER = "expireScheduler";
  public static final String MONITOR_SCHEDULER = "monitorScheduler";
  public static final String LEASE_SCHEDULER = "leaseScheduler";
  public static final String SCRUB_SCHEDULER = "scrubScheduler";
  public static final String ERASE_SCHEDULER = "eraseScheduler";

  /** The scheduler of the checkpoint job, whose timer can be off. */
  public static final String CHECKPOINT_SCHEDULER = "checkpointScheduler";

  private static final String FLUSH_INTERVAL = "#{@jobIntervals.flush().toString()}";
  private static final String PRUNE_INTERVAL = "#{@jobIntervals.prune().toString()}";
  private static final String EXPIRE_INTERVAL = "#{@jobIntervals.expire().toString()}";
  private static final String MONITOR_INTERVAL = "#{@jobIntervals.monitor().toString()}";
  private static final String TICK = "#{T(io.varve.jobs.ScrubJob).TICK.toString()}";

  @Scheduled(
      initialDelayString = FLUSH_INTERVAL,
      fixedDelayString = FLUSH_INTERVAL,
      scheduler = FLUSH_SCHEDULER)
  void flush() {
    jobs.flush().runIfDue();
  }

  @Scheduled(
      initialDelayString = PRUNE_INTERVAL,
      fixedDelayString = PRUNE_INTERVAL,
      scheduler = PRUNE_SCHEDULER)
  void prune() {
    jobs.scheduledPrune().run();
  }

  @Scheduled(
      initialDelayString = EXPIRE_INTERVAL,
      fixedDelayString = EXPIRE_INTERVAL,
      scheduler = EXPIRE_SCHEDULER)
  void expire() {
    jobs.expire().runIfDue();
  }

  @Scheduled(
      initialDelayString = MONITOR_INTERVAL,
      fixedDelayString = MONITOR_INTERVAL,
      scheduler = MONITOR_SCHEDULER)
  void monitor() {
    jobs.monitor().runIfDue();
  }

  @Scheduled(fixedDelay = LeaseSweep.INTERVAL_MS, scheduler = LEASE_SCHEDULER)
  void sweepLeases() {
    leases.run();
  }

  /** The job decides at each tick whether it is due. */
  @Scheduled(initialDelayString = TICK, fixedDelayString = TICK, scheduler = SCRUB_SCHEDULER)
  void scrub() {
    scrubs.runIfDue();
  }

  /** The job costs nothing unless an erasure is pending on this node. */
  @Scheduled(initialDelay = 500, fixedDelay = 500, scheduler = ERASE_SCHEDULER)
  void erase() {
    erasures.runIfDue();
  }
}
