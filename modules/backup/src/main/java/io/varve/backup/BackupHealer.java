package io.varve.backup;

import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import io.varve.mvcc.LogExport;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the objects of a store's backup back, and uploads missing and damaged objects again if the
 * store still has their data. Used by one thread.
 *
 * <p>A pass reads only the objects that any node has written since the previous pass. The first
 * pass, and one pass per week, read all objects that could be healed, because a disk can change a
 * file without changing its modification time.
 */
final class BackupHealer {
  private static final Logger log = LoggerFactory.getLogger(BackupHealer.class);

  private static final Duration FULL_PASS_INTERVAL = Duration.ofDays(7);

  private final BackupObjects objects;
  private final StoreId storeId;
  private final LogUploader uploader;

  /**
   * The hashes of the files that the next checkpoint replaces, if that checkpoint contains the
   * files.
   */
  private final Set<String> damagedFiles = new HashSet<>();

  /**
   * The checkpoint that was the newest when a pass found that it cannot restore the newest state.
   */
  private @Nullable BackupCheckpoint unusable;

  /** Objects that were written before this time, by the clock of the storage, have been read. */
  private Instant checkedUpTo = Instant.MIN;

  private Instant fullPassAt = Instant.EPOCH;

  BackupHealer(BackupObjects objects, StoreId storeId, LogUploader uploader) {
    this.objects = objects;
    this.storeId = storeId;
    this.uploader = uploader;
  }

  Set<String> damagedFiles() {
    return damagedFiles;
  }

  /**
   * Whether a restore from {@code checkpoint} would encounter damage that only a new checkpoint can
   * remedy.
   */
  boolean isUnusable(BackupCheckpoint checkpoint) {
    return checkpoint.equals(unusable);
  }

  /** Runs a pass over the objects that a restore to {@code keptSince} or later needs. */
  void heal(LogExport source, Instant now, Instant keptSince) {
    BackupCatalog catalog = uploader.catalog();
    if (catalog.checkpoints().isEmpty()) {
      return;
    }
    if (Duration.between(fullPassAt, now).abs().compareTo(FULL_PASS_INTERVAL) >= 0) {
      checkedUpTo = Instant.MIN;
      fullPassAt = now;
    }
    List<BackupCheckpoint> kept = catalog.neededSince(keptSince);
    // First, because the time of its newest object must precede the other listings.
    long from = catalog.log().isEmpty() ? 0 : catalog.log().getFirst().previous();
    Map<String, ObjectStore.Metadata> logObjects = LogObject.listNames(objects, storeId, from);
    boolean isLogIntact = healLog(catalog, kept, logObjects, source);
    healManifests(kept, BackupCheckpoint.COMPLETE, BackupCheckpoint.COPIES);
    healManifests(kept, BackupCheckpoint.COPIES, BackupCheckpoint.COMPLETE);
    if (!checkFiles(kept.getLast()) || !isLogIntact) {
      unusable = kept.getLast();
    }
    checkedUpTo =
        logObjects.values().stream()
            .map(ObjectStore.Metadata::modified)
            .max(Comparator.naturalOrder())
            .orElse(checkedUpTo);
  }

  private boolean isUnchecked(ObjectStore.Metadata object) {
    return !object.modified().isBefore(checkedUpTo);
  }

  private static String nameOf(String path) {
    return path.substring(path.lastIndexOf('/') + 1);
  }

  /** Returns false if damage is left after the newest checkpoint. */
  private boolean healLog(
      BackupCatalog catalog,
      List<BackupCheckpoint> kept,
      Map<String, ObjectStore.Metadata> listed,
      LogExport source) {
    for (BackupCatalog.Break missing :
        catalog.readBreaksAfter(kept.getFirst().revision(), objects)) {
      if (uploader.fill(missing, source)) {
        log.warn("{} The missing log records were uploaded again", missing.describe(storeId));
      }
    }
    boolean isIntact = true;
    for (LogObject object : catalog.log()) {
      ObjectStore.Metadata found = listed.get(nameOf(object.path(storeId)));
      boolean isNeededNow = object.last() > kept.getLast().revision();
      if (found != null
          && isUnchecked(found)
          && (isNeededNow || object.previous() >= source.base())) {
        isIntact &= healLogObject(object, source) || !isNeededNow;
      }
    }
    return isIntact;
  }

  private boolean healLogObject(LogObject object, LogExport source) {
    try {
      var _ = object.read(objects, storeId);
      return true;
    } catch (StoreException e) {
      String damage = BackupErrors.damageOf(e);
      // The next round may have deleted a heartbeat.
      return !uploader.catalog().log().contains(object) || uploader.heal(object, damage, source);
    }
  }

  /**
   * Replaces the missing and damaged manifests in {@code directory} with their copies in {@code
   * other}.
   */
  private void healManifests(List<BackupCheckpoint> kept, String directory, String other) {
    Map<String, ObjectStore.Metadata> listed = objects.list(storeId, directory);
    for (BackupCheckpoint checkpoint : kept) {
      String path = checkpoint.path(storeId, directory);
      ObjectStore.Metadata found = listed.get(nameOf(path));
      if ((found == null || isUnchecked(found))
          && !isIntact(checkpoint, directory)
          && isIntact(checkpoint, other)) {
        byte[] json = objects.read(checkpoint.path(storeId, other), InputStream::readAllBytes);
        objects.replace(path, ObjectStore.Content.of(json));
        log.info("Wrote object {} of the backup from its other copy", path);
      }
    }
  }

  private boolean isIntact(BackupCheckpoint checkpoint, String directory) {
    return BackupErrors.unlessDamaged(
            () -> BackupManifest.read(objects, storeId, checkpoint, directory))
        .isPresent();
  }

  /**
   * Returns whether a checkpoint is intact. Only the newest checkpoint is checked, because the
   * store no longer has the files that only an older checkpoint contains.
   */
  private boolean checkFiles(BackupCheckpoint newest) {
    List<BackupManifest.File> files;
    try {
      files = BackupManifest.readEither(objects, storeId, newest).files();
    } catch (StoreException e) {
      log.warn("{} A new checkpoint will be uploaded", BackupErrors.damageOf(e));
      return false;
    }
    damagedFiles.retainAll(
        files.stream().map(BackupManifest.File::sha256).collect(Collectors.toSet()));
    Map<String, ObjectStore.Metadata> listed = objects.list(storeId, BackupManifest.FILES);
    for (BackupManifest.File file : files) {
      ObjectStore.Metadata found = listed.get(file.sha256());
      try {
        if (found == null || !objects.hasSize(found, storeId, file) || isUnchecked(found)) {
          file.read(objects, storeId, () -> _ -> {});
        }
      } catch (StoreException e) {
        log.warn("{} A new checkpoint will be uploaded", BackupErrors.damageOf(e));
        damagedFiles.add(file.sha256());
      }
    }
    return damagedFiles.isEmpty();
  }
}
