package io.varve.config;

import io.varve.checkpoint.CheckpointService;
import io.varve.config.settings.ScrubProperties;
import io.varve.config.settings.StoreProperties;
import io.varve.jobs.JobListener;
import io.varve.jobs.JobRunner;
import io.varve.jobs.ScrubJob;
import io.varve.metrics.ScrubMeters;
import io.varve.schedules.ScrubSchedule;
import io.varve.store.StoreManager;
import java.time.InstantSource;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Configures the scrub, its schedule and its meters. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(ScrubProperties.class)
@Import(ScrubMeters.class)
final class ScrubConfiguration {

  /** How long a stopping service waits for the file that is being read. */
  private static final int STOP_SECONDS = 5;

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
  ScrubSchedule scrubSchedule(ScrubJob job, JobListener listener) {
    return new ScrubSchedule(new JobRunner<>(job, System::nanoTime, listener));
  }

  @Bean(name = ScrubSchedule.SCHEDULER, defaultCandidate = false)
  ThreadPoolTaskScheduler scrubScheduler() {
    ThreadPoolTaskScheduler scheduler = JobsConfiguration.scheduler("varve-scrub-");
    scheduler.setAwaitTerminationSeconds(STOP_SECONDS);
    return scheduler;
  }
}
