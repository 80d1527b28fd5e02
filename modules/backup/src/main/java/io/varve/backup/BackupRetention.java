package io.varve.backup;

import io.varve.model.StoreId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Deletes the objects that no restore within {@code keepAge} needs. Manifests are deleted before
 * the objects that they name, so a run may stop at any point. The newest checkpoint is always kept.
 * If a manifest cannot be read, nothing is deleted, because that manifest may name any file.
 */
record BackupRetention(ObjectStore objects, StoreId storeId, Duration keepAge) {
  /** An upload that began this long ago is considered abandoned. */
  private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

  /** Applies the retention at {@code now}, for as long as {@code mayDelete} returns true. */
  void apply(Instant now, BooleanSupplier mayDelete) {
    // In this order: an upload announces its files before it stores or reuses one, and withdraws
    // that only after its manifest is complete.
    Set<String> unused =
        new TreeSet<>(objects.list(storeId + "/" + BackupManifest.FILES, "").keySet());
    List<String> obsolete = new ArrayList<>();
    for (BackupCheckpoint upload :
        BackupCheckpoint.list(objects, storeId, BackupCheckpoint.UPLOADING)) {
      if (upload.createdAt().isBefore(now.minus(ABANDONED_AFTER))) {
        obsolete.add(upload.path(storeId, BackupCheckpoint.UPLOADING));
      } else {
        keepFiles(
            BackupManifest.read(objects, storeId, upload, BackupCheckpoint.UPLOADING), unused);
      }
    }
    BackupCatalog catalog = BackupCatalog.read(objects, storeId);
    List<BackupCheckpoint> all = catalog.checkpoints();
    if (all.isEmpty()) {
      return;
    }
    int first = BackupCheckpoint.firstNeeded(all, now.minus(keepAge));
    for (BackupCheckpoint old : all.subList(0, first)) {
      obsolete.add(old.path(storeId, BackupCheckpoint.COPIES));
      obsolete.add(old.path(storeId, BackupCheckpoint.COMPLETE));
    }
    all.subList(first, all.size())
        .forEach(kept -> keepFiles(BackupManifest.readEither(objects, storeId, kept), unused));
    unused.stream()
        .filter(name -> name.matches("[0-9a-f]{64}"))
        .forEach(name -> obsolete.add(storeId + "/" + BackupManifest.FILES + "/" + name));
    obsolete.addAll(logBefore(all.get(first).revision(), catalog));
    obsolete.addAll(supersededErasures());
    obsolete.stream().takeWhile(_ -> mayDelete.getAsBoolean()).forEachOrdered(objects::delete);
  }

  private static void keepFiles(BackupManifest manifest, Set<String> unused) {
    manifest.files().forEach(file -> unused.remove(file.sha256()));
  }

  /** The marks of all erasures but the newest, which a restore of an earlier store may need. */
  private List<String> supersededErasures() {
    String directory = storeId + "/" + BackupCatalog.ERASURES;
    return objects.list(directory, "").reversed().keySet().stream()
        .filter(name -> name.matches("[0-9]{16}\\.[0-9a-f]{16}"))
        .skip(1)
        .map(name -> directory + "/" + name)
        .toList();
  }

  /** The log objects, gaps and losses that end before {@code revision}. */
  private List<String> logBefore(long revision, BackupCatalog catalog) {
    List<String> paths = new ArrayList<>();
    catalog.log().stream()
        .filter(object -> object.last() < revision)
        .forEach(object -> paths.add(object.path(storeId)));
    Map.of(BackupCatalog.GAPS, 2, BackupCatalog.LOSSES, 4)
        .forEach(
            (directory, numbers) ->
                ObjectNames.parse(objects.list(storeId + "/" + directory, "").keySet(), numbers)
                    .filter(name -> name[1] < revision)
                    .forEach(
                        name ->
                            paths.add(storeId + "/" + directory + "/" + ObjectNames.format(name))));
    return paths;
  }
}
