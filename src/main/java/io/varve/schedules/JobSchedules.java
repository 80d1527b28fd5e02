package io.varve.schedules;

import io.varve.jobs.LeaseSweep;
import io.varve.jobs.MaintenanceJobs;
import org.springframework.scheduling.annotation.Scheduled;

/** Runs the jobs at their intervals. Each job has its own scheduler, so no job delays another. */
public final class JobSchedules {
  public static final String FLUSH_SCHEDULER = "flushScheduler";
  public static final String PRUNE_SCHEDULER = "pruneScheduler";
  public static final String EXPIRE_SCHEDULER = "expireScheduler";
  public static final String MONITOR_SCHEDULER = "monitorScheduler";
  public static final String LEASE_SCHEDULER = "leaseScheduler";

  /** The scheduler of the checkpoint job, whose timer can be off. */
  public static final String CHECKPOINT_SCHEDULER = "checkpointScheduler";

  private static final String FLUSH_INTERVAL = "#{@jobIntervals.flush().toString()}";
  private static final String PRUNE_INTERVAL = "#{@jobIntervals.prune().toString()}";
  private static final String EXPIRE_INTERVAL = "#{@jobIntervals.expire().toString()}";
  private static final String MONITOR_INTERVAL = "#{@jobIntervals.monitor().toString()}";

  private final MaintenanceJobs jobs;
  private final LeaseSweep leases;

  public JobSchedules(MaintenanceJobs jobs, LeaseSweep leases) {
    this.jobs = jobs;
    this.leases = leases;
  }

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
}
