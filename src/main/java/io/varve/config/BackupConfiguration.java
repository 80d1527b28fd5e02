package io.varve.config;

import io.varve.backup.BackupLocation;
import io.varve.backup.ContinuousBackup;
import io.varve.backup.Leadership;
import io.varve.backup.RestoreTarget;
import io.varve.backup.archive.ArchiveFile;
import io.varve.backup.encryption.BackupEncryption;
import io.varve.checkpoint.CheckpointEngine;
import io.varve.checkpoint.CheckpointReader;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.checkpoint.ErasureLookup;
import io.varve.checkpoint.RestoreSource;
import io.varve.checkpoint.StoreCopy;
import io.varve.cluster.ClusterNode;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.standalone.BootstrapPreflight;
import io.varve.config.DirectoryPreparation.NewStoreCheck;
import io.varve.config.settings.BackupProperties;
import io.varve.config.settings.LogProperties;
import io.varve.config.settings.StoreProperties;
import io.varve.jobs.WriteMonitor;
import io.varve.log.BackupPin;
import io.varve.metrics.BackupMeters;
import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import io.varve.model.status.StoreState;
import io.varve.store.DataDirectory;
import io.varve.store.StoreManager;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Configures the continuous backup if it has a URL, and the restore of a backup at the start. */
@Configuration(proxyBeanMethods = false)
@EnableConfigurationProperties(BackupProperties.class)
final class BackupConfiguration {
  private static final Logger logger = LoggerFactory.getLogger(BackupConfiguration.class);

  @Bean
  BackupEncryption backupEncryption(BackupProperties backup) {
    return backup.encryption();
  }

  /** Returns the backup that {@code varve.restore} names, or null if it names no backup. */
  @Bean
  @Nullable RestoreSource restoreSource(
      StoreProperties store,
      BackupProperties backup,
      CheckpointEngine engine,
      InstantSource clock) {
    String source = store.checkpointToRestore();
    RestoreTarget target = target(store.restoreTo());
    if (source != null && BackupLocation.isUrl(source)) {
      return backup.location("varve.restore", source).at(target, engine, clock);
    }
    if (!(target instanceof RestoreTarget.Newest)) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.restore-to",
          store.restoreTo(),
          "It needs the URL of a continuous backup in varve.restore. After a"
              + " restore, remove both settings. If you remove only varve.restore-to, the"
              + " next start restores again, to the newest moment of the backup.");
    }
    return source != null && ArchiveFile.isPath(source)
        ? new ArchiveFile(Path.of(source), new CheckpointReader(engine), backup.encryption())
        : null;
  }

  @Bean
  ErasureLookup erasureLookup(
      BackupProperties backup,
      CheckpointSettings checkpoints,
      CheckpointEngine engine,
      InstantSource clock) {
    return backup.isEnabled()
        ? backup.toSettings(checkpoints.uploadDirectory()).location().erasures(engine, clock)
        : ErasureLookup.NONE;
  }

  @Bean
  NewStoreCheck newStoreCheck(
      BackupProperties backup,
      StoreProperties store,
      CheckpointSettings checkpoints,
      @Nullable ClusterSettings member,
      InstantSource clock) {
    if (!backup.isEnabled()) {
      return NewStoreCheck.NONE;
    }
    Path directory = store.dataDir().toAbsolutePath().normalize();
    Path marker = directory.resolve(DataDirectory.NEW_STORE);
    BackupLocation location = backup.toSettings(checkpoints.uploadDirectory()).location();
    return restoreMarks -> {
      if (!restoreMarks.isEmpty()) {
        requireNoSuccessor(location, restoreMarks, marker);
        return;
      }
      String doubt = doubtAboutNewStore(location);
      if (doubt != null && (member == null || BootstrapPreflight.awaitNewCluster(member, clock))) {
        throw new FailureAnalyzedException(
            "The data directory %s has no store, and %s".formatted(directory, doubt),
            "If the store is on another disk, mount that disk or correct varve.data-dir. If the"
                + " store is lost, set varve.restore to the URL of its backup, as"
                + " docs/operate/backup.md describes; with the Helm chart, set restore.from. To"
                + " begin with an empty store, create the empty file %s.".formatted(marker));
      }
    };
  }

  /**
   * Refuses a {@code varve.restore} that was left in the settings until the next loss of a disk.
   */
  private static void requireNoSuccessor(
      BackupLocation backup, List<String> restoreMarks, Path marker) {
    List<StoreId> successors;
    try {
      successors = backup.storesRestoredFrom(restoreMarks);
    } catch (StoreException e) {
      logger.warn("Cannot check whether varve.restore was used before. {}", e.getMessage());
      return; // the loss of the bucket may be the reason for this restore
    }
    if (!successors.isEmpty()) {
      throw new FailureAnalyzedException(
          ("An earlier start has restored the same varve.restore. The writes since then are in the"
                  + " stores %s at %s, and this restore would lack them.")
              .formatted(successors, backup),
          "Set varve.restore (with the Helm chart, restore.from) to the store that was last in use;"
              + " varve backup list shows the stores. To restore this backup anyway, create the"
              + " empty file %s.".formatted(marker));
    }
  }

  /** Returns why an empty disk may be a lost disk, or null if the backup has no store. */
  private static @Nullable String doubtAboutNewStore(BackupLocation backup) {
    try {
      List<StoreId> stores = backup.storeIds();
      return stores.isEmpty()
          ? null
          : "a new store would take the place of the backed-up data: %s has the stores %s."
              .formatted(backup, stores);
    } catch (StoreException e) {
      return "it is unknown whether the backup has one. " + e.getMessage();
    }
  }

  private static RestoreTarget target(@Nullable String text) {
    try {
      return RestoreTarget.parse(text);
    } catch (IllegalArgumentException e) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.restore-to", text, e.getMessage());
    }
  }

  @Bean
  @Nullable BackupPin backupPin(BackupProperties backup, StoreProperties store, LogProperties log) {
    // Without a pin, there is no backup: a copy has the id of its store, and would disturb its
    // backup.
    return backup.isEnabled() && StoreCopy.at(store.dataDir()) == null
        ? backup.toPin(
            DataDirectory.diskBytes(log.directory(store.dataDir())),
            store.disk().maxStoreBytes().toBytes())
        : null;
  }

  @Bean
  @Nullable ContinuousBackup continuousBackup(
      BackupProperties backup,
      @Nullable BackupPin pin,
      CheckpointSettings checkpoints,
      StoreManager stores,
      @Nullable ClusterNode cluster,
      CheckpointEngine engine,
      InstantSource clock) {
    if (pin == null) {
      return null;
    }
    // A leader that has stepped down reopens its store, so the state is checked last.
    Leadership leadership =
        cluster == null
            ? Leadership.STANDALONE
            : store ->
                cluster.isLeader() && cluster.awaitCurrent() && store.state() == StoreState.OPEN;
    return new ContinuousBackup(
        backup.toSettings(checkpoints.uploadDirectory()),
        stores::store,
        leadership,
        pin,
        engine,
        clock);
  }

  @Bean
  @Nullable BackupLifecycle backupLifecycle(
      @Nullable ContinuousBackup backup, BackupProperties properties, WriteMonitor monitor) {
    if (backup == null) {
      logger.info(
          properties.isEnabled()
              ? "Backup: none, because the data directory is a read-only copy"
              : "Backup: none. Set varve.backup.url to back up continuously");
      return null;
    }
    return new BackupLifecycle(backup, properties.logInterval(), monitor);
  }

  @Bean
  @Nullable BackupMeters backupMeters(
      @Nullable ContinuousBackup backup, BackupProperties properties) {
    return backup == null
        ? null
        : new BackupMeters(backup, properties.logInterval(), properties.interval());
  }
}
