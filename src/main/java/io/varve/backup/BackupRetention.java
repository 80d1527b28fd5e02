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
 * Deletes what a restore within {@code keepAge} does not need. Manifests go before the objects that
 * they name, so a run may stop anywhere. The newest checkpoint always stays.
 */
record BackupRetention(ObjectStore objects, StoreId storeId, Duration keepAge) {
  /** An upload that began this long ago was given up. */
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
        keepFiles(upload, BackupCheckpoint.UPLOADING, unused);
      }
    }
    BackupCatalog catalog = BackupCatalog.read(objects, storeId);
    List<BackupCheckpoint> all = catalog.checkpoints();
    if (all.isEmpty()) {
      return;
    }
    int first = 0;
    while (first + 1 < all.size() && isOld(all.get(first + 1), now)) {
      obsolete.add(all.get(first++).path(storeId, BackupCheckpoint.COMPLETE));
    }
    all.subList(first, all.size())
        .forEach(kept -> keepFiles(kept, BackupCheckpoint.COMPLETE, unused));
    unused.stream()
        .filter(name -> name.matches("[0-9a-f]{64}"))
        .forEach(name -> obsolete.add(storeId + "/" + BackupManifest.FILES + "/" + name));
    obsolete.addAll(logBefore(all.get(first).revision(), catalog));
    obsolete.stream().takeWhile(_ -> mayDelete.getAsBoolean()).forEachOrdered(objects::delete);
  }

  private boolean isOld(BackupCheckpoint checkpoint, Instant now) {
    return Duration.between(checkpoint.createdAt(), now).compareTo(keepAge) >= 0;
  }

  /** Throws if the manifest cannot be read, so that nothing is deleted that it may name. */
  private void keepFiles(BackupCheckpoint checkpoint, String directory, Set<String> unused) {
    BackupManifest.read(objects, storeId, checkpoint, directory)
        .files()
        .forEach(file -> unused.remove(file.sha256()));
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
