package io.varve.config;

import io.varve.checkpoint.CheckpointEngine;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.checkpoint.ErasureLookup;
import io.varve.checkpoint.RestoreSource;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.DesiredMembersFile;
import io.varve.cluster.standalone.BootstrapPreflight;
import io.varve.cluster.standalone.StartCheck;
import io.varve.config.settings.CheckpointProperties;
import io.varve.config.settings.ClusterProperties;
import io.varve.config.settings.StoreProperties;
import io.varve.jobs.CheckpointJob;
import io.varve.jobs.JobListener;
import io.varve.jobs.JobRunner;
import io.varve.log.LogReplication;
import io.varve.model.StoreId;
import io.varve.schedules.JobSchedules;
import io.varve.store.DataDirectory;
import io.varve.store.RocksDbCheckpointEngine;
import io.varve.store.StoreManager;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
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
  private static final Logger log = LoggerFactory.getLogger(CheckpointConfiguration.class);

  /** How long a stopping service waits for an interrupted checkpoint. */
  private static final int STOP_SECONDS = 5;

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
   * Creates the service. It looks the store up on first use, because the store needs this service
   * before it opens.
   */
  @Bean
  CheckpointService checkpointService(
      ObjectProvider<StoreManager> storeManager,
      CheckpointSettings settings,
      CheckpointEngine engine,
      InstantSource clock,
      ErasureLookup backupErasures) {
    SecureRandom random = new SecureRandom();
    return new CheckpointService(
        () -> storeManager.getObject().store(),
        settings,
        engine,
        clock,
        () -> StoreId.of(random.nextLong()),
        backupErasures);
  }

  @Bean
  DirectoryPreparation storePreparation(
      StoreProperties store,
      DirectoryPreparation.NewStoreCheck newStore,
      CheckpointService checkpoints,
      @Nullable RestoreSource backup,
      @Nullable LogReplication cluster,
      @Nullable ClusterSettings member,
      InstantSource clock,
      @Value("${varve.cluster.dir:}") String clusterDirectory,
      @Value("${" + ClusterProperties.MEMBERS_FILE + ":}") String membersFile) {
    StartCheck check =
        new StartCheck(
            store.dataDir(),
            ClusterProperties.directory(store, clusterDirectory),
            membersFile.isEmpty() ? null : DesiredMembersFile.newStoreMarker(Path.of(membersFile)),
            store.recovery().leaveCluster());
    boolean restores =
        store.checkpointToRestore() != null
            && (!store.restoreIfEmpty() || isNewStore(store.dataDir(), member, clock));
    return new DirectoryPreparation(
        check,
        newStore,
        checkpoints,
        restores && backup == null ? store.checkpointToRestore() : null,
        restores ? backup : null,
        backup,
        cluster,
        store.restoreIfEmpty(),
        store.recovery().acceptDataLoss());
  }

  /** Whether this start would create a store where neither this node nor its cluster has one. */
  private static boolean isNewStore(
      Path dataDirectory, @Nullable ClusterSettings member, InstantSource clock) {
    if (DataDirectory.hasStore(dataDirectory)) {
      log.info("Ignoring varve.restore, because {} already has a store", dataDirectory);
      return false;
    }
    return member == null || BootstrapPreflight.awaitNewCluster(member, clock);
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
   * Creates the scheduler of checkpoints. Closing the store does not wait for a checkpoint, which
   * works on a copy. At shutdown, this scheduler therefore interrupts the job and waits until the
   * job has removed its files, while the beans still exist.
   */
  @DependsOn("storeManager")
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
      DataDirectory.warnIfCheckpointsAreCopies(settings);
      if (!properties.interval().isZero()) {
        var _ =
            scheduler.scheduleWithFixedDelay(
                runner::runIfDue,
                CheckpointJob.firstRun(clock.instant(), properties.interval(), checkpoints.list()),
                properties.interval());
      }
    };
  }
}
