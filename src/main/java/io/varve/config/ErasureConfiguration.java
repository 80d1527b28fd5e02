package io.varve.config;

import io.varve.backpressure.WriteRules;
import io.varve.checkpoint.CheckpointEngine;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.checkpoint.LocalCopies;
import io.varve.cluster.ClusterNode;
import io.varve.jobs.ErasureJob;
import io.varve.jobs.ExpiryJob;
import io.varve.jobs.JobListener;
import io.varve.jobs.JobRunner;
import io.varve.jobs.WriteMonitor;
import io.varve.store.StoreManager;
import io.varve.web.data.write.ResponseRedaction;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Configures the job that carries out erasures, and its schedule. */
@Configuration(proxyBeanMethods = false)
final class ErasureConfiguration {
  private static final String SCHEDULER = "eraseScheduler";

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

  @Bean(name = SCHEDULER, defaultCandidate = false)
  ThreadPoolTaskScheduler eraseScheduler() {
    return JobsConfiguration.scheduler("varve-erase-");
  }

  @Bean
  Schedule erasureSchedule(ErasureJob job, JobListener listener) {
    return new Schedule(new JobRunner<>(job, System::nanoTime, listener));
  }

  /** Schedules the erasure job, which costs nothing unless an erasure is pending on this node. */
  record Schedule(JobRunner<Long> runner) {
    @Scheduled(initialDelay = 500, fixedDelay = 500, scheduler = SCHEDULER)
    void erase() {
      runner.runIfDue();
    }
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
