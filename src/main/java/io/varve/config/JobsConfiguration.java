package io.varve.config;

import io.varve.backpressure.WriteAdmission;
import io.varve.backpressure.WriteRules;
import io.varve.checkpoint.CheckpointEngine;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.checkpoint.LocalCopies;
import io.varve.checkpoint.StoreCopy;
import io.varve.cluster.ClusterNode;
import io.varve.config.settings.LogProperties;
import io.varve.config.settings.ScrubProperties;
import io.varve.config.settings.StoreProperties;
import io.varve.jobs.ErasureJob;
import io.varve.jobs.ExpiryJob;
import io.varve.jobs.FlushJob;
import io.varve.jobs.FlushSignal;
import io.varve.jobs.JobListener;
import io.varve.jobs.JobRunner;
import io.varve.jobs.LeaseSweep;
import io.varve.jobs.MaintenanceJobs;
import io.varve.jobs.PruneJob;
import io.varve.jobs.ScrubJob;
import io.varve.jobs.WriteMonitor;
import io.varve.metrics.ScrubMeters;
import io.varve.schedules.JobIntervals;
import io.varve.schedules.JobSchedules;
import io.varve.security.AccessList;
import io.varve.store.StoreManager;
import io.varve.web.data.write.ResponseRedaction;
import io.varve.web.data.write.StoredResponse;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Configures the maintenance jobs and their schedules. */
@Configuration(proxyBeanMethods = false)
@EnableScheduling
@EnableConfigurationProperties(ScrubProperties.class)
@Import(ScrubMeters.class)
final class JobsConfiguration {
  /** Jobs stop after the web server has drained and before the store closes. */
  private static final int PHASE = 0;

  /** How long a stopping service waits for the file that the scrub is reading. */
  private static final int SCRUB_STOP_SECONDS = 5;

  @Bean
  JobSchedules jobSchedules(
      MaintenanceJobs jobs,
      StoreManager stores,
      ScrubJob scrub,
      ErasureJob erasure,
      JobListener listener) {
    return new JobSchedules(
        jobs,
        new LeaseSweep(stores),
        new JobRunner<>(scrub, System::nanoTime, listener),
        new JobRunner<>(erasure, System::nanoTime, listener));
  }

  @Bean
  JobIntervals jobIntervals(StoreProperties store) {
    return new JobIntervals(
        store.flush().interval(),
        store.prune().interval(),
        ExpiryJob.INTERVAL,
        WriteMonitor.INTERVAL);
  }

  /** Logs the retention at the start, after the disk size has determined its default limit. */
  @Bean
  InitializingBean retentionLog(StoreManager storeManager, WriteMonitor monitor, PruneJob job) {
    return () -> {
      monitor.boundHistory();
      job.logRetention(storeManager.latest().store().retention());
    };
  }

  @Bean
  ExpiryJob expiryJob(StoreManager storeManager) {
    return new ExpiryJob(storeManager, StoredResponse::isOfKey);
  }

  @Bean
  ScrubJob scrubJob(
      StoreManager storeManager,
      CheckpointService checkpoints,
      ScrubProperties scrub,
      StoreProperties store,
      InstantSource clock) {
    return new ScrubJob(storeManager, checkpoints::scrubTasks, scrub.toSettings(store), clock);
  }

  @Bean
  ErasureJob erasureJob(
      StoreManager stores,
      ExpiryJob expiry,
      CheckpointService checkpoints,
      CheckpointSettings settings,
      CheckpointEngine engine,
      @Nullable ClusterNode cluster,
      WriteMonitor monitor) {
    return new ErasureJob(
        stores,
        expiry,
        new LocalCopies(checkpoints, settings, engine),
        ResponseRedaction::apply,
        cluster == null ? null : new ClusterErasures(cluster),
        () -> monitor.stats().verdict().alarm() == WriteRules.Alarm.DISK);
  }

  @Bean
  MaintenanceJobs maintenanceJobs(
      StoreManager stores,
      FlushJob flush,
      PruneJob prune,
      ExpiryJob expiry,
      WriteAdmission admission,
      StoreProperties store,
      LogProperties log,
      @Qualifier(JobSchedules.PRUNE_SCHEDULER) ThreadPoolTaskScheduler prunes,
      JobListener listener) {
    List<Path> directories =
        StoreCopy.at(store.dataDir()) == null
            ? List.of(store.dataDir(), log.directory(store.dataDir()))
            : List.of(store.dataDir()); // a copy has no directory for its log
    return MaintenanceJobs.of(
        stores,
        flush,
        prune,
        expiry,
        reclaimer ->
            new WriteMonitor(
                stores, admission, store.toRules(), directories, reclaimer, System::nanoTime),
        prunes,
        listener);
  }

  @Bean
  WriteMonitor writeMonitor(MaintenanceJobs jobs, WriteAdmission admission, AccessList access) {
    admission.shares().useGrants(access::writableRanges);
    return jobs.writeMonitor();
  }

  @Bean(name = JobSchedules.FLUSH_SCHEDULER, defaultCandidate = false)
  ThreadPoolTaskScheduler flushScheduler() {
    return scheduler("varve-flush-");
  }

  @Bean(name = JobSchedules.PRUNE_SCHEDULER, defaultCandidate = false)
  ThreadPoolTaskScheduler pruneScheduler() {
    return scheduler("varve-prune-");
  }

  @Bean(name = JobSchedules.EXPIRE_SCHEDULER, defaultCandidate = false)
  ThreadPoolTaskScheduler expireScheduler() {
    return scheduler("varve-expire-");
  }

  @Bean(name = JobSchedules.MONITOR_SCHEDULER, defaultCandidate = false)
  ThreadPoolTaskScheduler monitorScheduler() {
    return scheduler("varve-monitor-");
  }

  @Bean(name = JobSchedules.LEASE_SCHEDULER, defaultCandidate = false)
  ThreadPoolTaskScheduler leaseScheduler() {
    return scheduler("varve-leases-");
  }

  @Bean(name = JobSchedules.ERASE_SCHEDULER, defaultCandidate = false)
  ThreadPoolTaskScheduler eraseScheduler() {
    return scheduler("varve-erase-");
  }

  @Bean(name = JobSchedules.SCRUB_SCHEDULER, defaultCandidate = false)
  ThreadPoolTaskScheduler scrubScheduler() {
    ThreadPoolTaskScheduler scheduler = scheduler("varve-scrub-");
    scheduler.setAwaitTerminationSeconds(SCRUB_STOP_SECONDS);
    return scheduler;
  }

  /** Connects the flush signal to the flush job, once both exist. */
  @Bean
  ApplicationRunner flushWakeUp(
      FlushSignal signal,
      MaintenanceJobs jobs,
      @Qualifier(JobSchedules.FLUSH_SCHEDULER) ThreadPoolTaskScheduler scheduler) {
    return _ -> signal.connect(scheduler, jobs.flush());
  }

  /**
   * Creates a scheduler with one platform thread. The scheduler keeps running while requests drain,
   * because those requests may need a flush.
   */
  static ThreadPoolTaskScheduler scheduler(String threadNamePrefix) {
    ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
    scheduler.setPoolSize(1);
    scheduler.setThreadNamePrefix(threadNamePrefix);
    scheduler.setAcceptTasksAfterContextClose(true);
    scheduler.setPhase(PHASE);
    return scheduler;
  }

  private record ClusterErasures(ClusterNode node) implements ErasureJob.Cluster {
    @Override
    public boolean purge(long revision) {
      return node.eraser().purge(revision);
    }

    @Override
    public void report(long erasedTo) {
      node.eraser().report(erasedTo);
    }

    @Override
    public Map<String, Long> reportsOfOthers() {
      return node.eraser().reportsOfOthers();
    }
  }
}
