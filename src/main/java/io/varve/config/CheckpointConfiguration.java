package io.varve.config;

import io.varve.jobs.CheckpointJob;
import io.varve.jobs.JobListener;
import io.varve.jobs.JobRunner;
import io.varve.jobs.JobSchedules;
import io.varve.log.LogReplication;
import io.varve.model.StoreId;
import io.varve.session.StoreManager;
import io.varve.session.checkpoint.Checkpoint;
import io.varve.session.checkpoint.CheckpointEngine;
import io.varve.session.checkpoint.CheckpointManifest;
import io.varve.session.checkpoint.CheckpointOrigin;
import io.varve.session.checkpoint.CheckpointService;
import io.varve.session.checkpoint.CheckpointSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.info.BuildProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.DependsOn;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/** Configures checkpoints: their directory, their schedule, and a restore at the start. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(CheckpointProperties.class)
@Import(RocksDbCheckpointEngine.class)
final class CheckpointConfiguration {
  /** When the first checkpoint is made at the earliest: a start has enough to do. */
  private static final Duration SOON = Duration.ofMinutes(5);

  /** How long a stopping service waits for an interrupted checkpoint. */
  private static final int STOP_SECONDS = 5;

  private static final Logger log = LoggerFactory.getLogger(CheckpointConfiguration.class);

  @Bean
  CheckpointSettings checkpointSettings(
      CheckpointProperties checkpoint,
      StoreProperties store,
      ObjectProvider<BuildProperties> build) {
    BuildProperties properties = build.getIfAvailable();
    String version = properties == null ? null : properties.getVersion();
    return new CheckpointSettings(
        store.dataDir(), checkpoint.directory(store), version == null ? "unknown" : version);
  }

  /**
   * The store needs this service before it opens, so the service looks the store up on first use.
   */
  @Bean
  CheckpointService checkpointService(
      ObjectProvider<StoreManager> sessions,
      CheckpointSettings settings,
      CheckpointEngine engine,
      InstantSource clock) {
    SecureRandom random = new SecureRandom();
    return new CheckpointService(
        () -> sessions.getObject().store(),
        settings,
        engine,
        clock,
        () -> StoreId.of(random.nextLong()));
  }

  @Bean
  StorePreparation storePreparation(
      StoreProperties store,
      CheckpointService checkpoints,
      @Nullable LogReplication cluster,
      @Value("${varve.cluster.dir:}") String clusterDirectory) {
    return new StorePreparation(
        store, checkpoints, cluster, ClusterProperties.directory(store, clusterDirectory));
  }

  @Bean
  CheckpointJob checkpointJob(CheckpointService checkpoints, CheckpointProperties properties) {
    return new CheckpointJob(checkpoints, properties.keep(), properties.verify(), System::nanoTime);
  }

  @Bean
  JobRunner<CheckpointManifest> checkpointRunner(CheckpointJob job, JobListener listener) {
    return new JobRunner<>(job, System::nanoTime, listener);
  }

  /**
   * Closing the store does not wait for a checkpoint, which works on a copy. So this scheduler
   * interrupts the job and waits until it has removed its files, while the beans still exist.
   */
  @DependsOn("storeSessions")
  @Bean(name = JobSchedules.CHECKPOINT_SCHEDULER, defaultCandidate = false)
  ThreadPoolTaskScheduler checkpointScheduler() {
    ThreadPoolTaskScheduler scheduler = JobsConfiguration.scheduler("varve-checkpoint-");
    scheduler.setAwaitTerminationSeconds(STOP_SECONDS);
    return scheduler;
  }

  @Bean
  ApplicationRunner checkpointTimer(
      CheckpointProperties properties,
      CheckpointSettings settings,
      CheckpointService checkpoints,
      JobRunner<CheckpointManifest> runner,
      InstantSource clock,
      @Qualifier(JobSchedules.CHECKPOINT_SCHEDULER) ThreadPoolTaskScheduler scheduler) {
    return _ -> {
      warnOfCopies(settings);
      if (!properties.interval().isZero()) {
        var _ =
            scheduler.scheduleWithFixedDelay(
                runner::runIfDue,
                firstRun(clock.instant(), properties.interval(), checkpoints.list()),
                properties.interval());
      }
    };
  }

  /**
   * An interval after the last scheduled checkpoint, or soon: a service that is started anew more
   * often than that must not go without.
   */
  static Instant firstRun(Instant now, Duration interval, List<Checkpoint> made) {
    Instant latest = now.plus(interval);
    Instant earliest = now.plus(SOON.compareTo(interval) < 0 ? SOON : interval);
    return made.stream()
        .map(Checkpoint::manifest)
        .filter(manifest -> manifest != null && manifest.origin() == CheckpointOrigin.SCHEDULED)
        .map(manifest -> manifest.createdAt().plus(interval))
        .max(Comparator.naturalOrder())
        .map(due -> due.isAfter(latest) ? latest : due.isBefore(earliest) ? earliest : due)
        .orElse(earliest);
  }

  private static void warnOfCopies(CheckpointSettings settings) {
    try {
      Path checkpoints = DataDirectory.nearest(settings.directory().toAbsolutePath().normalize());
      Path data = DataDirectory.nearest(settings.dataDirectory().toAbsolutePath().normalize());
      if (!Files.getFileStore(checkpoints).equals(Files.getFileStore(data))) {
        log.warn(
            "Checkpoints in {} are on another file system than the store, so each is a full copy.",
            settings.directory());
      }
    } catch (IOException e) {
      log.warn("Cannot tell on which file system {} is", settings.directory(), e);
    }
  }
}
