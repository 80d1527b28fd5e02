package io.varve.backup;

import static java.util.function.Predicate.not;

import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Deletes the objects that no restore within {@code keepAge} needs. Manifests are deleted before
 * the objects that they name, so a run may stop at any point. The newest checkpoint is always kept.
 * If a manifest cannot be read, nothing is deleted, because that manifest may name any file. The
 * mark of an upload or a deletion stays on a kept checkpoint until its manifest has a copy.
 */
record BackupRetention(ObjectStore objects, StoreId storeId, Duration keepAge) {
  /** An upload that began this long ago is considered abandoned. */
  private static final Duration ABANDONED_AFTER = Duration.ofDays(1);

  /**
   * Applies the retention at {@code now}, for as long as {@code mayDelete} returns true. Returns
   * false if the run must be repeated.
   */
  boolean apply(Instant now, BooleanSupplier mayDelete) {
    // First, so that a server that may not delete fails before the long listings.
    if (!delete(needlessMarks(), mayDelete)) {
      return false;
    }
    // In this order: an upload announces its files before it stores or reuses one, and withdraws
    // that only after both copies of its manifest are written.
    Set<String> unused = new TreeSet<>(objects.list(storeId, BackupManifest.FILES).keySet());
    List<BackupCheckpoint> uploads =
        BackupCheckpoint.list(objects, storeId, BackupCheckpoint.UPLOADING);
    BackupCatalog catalog = BackupCatalog.read(objects, storeId);
    List<BackupCheckpoint> all = catalog.checkpoints();
    if (all.isEmpty()) {
      return true;
    }
    int first = BackupCheckpoint.firstNeeded(all, now.minus(keepAge));
    long erasedTo = Long.MAX_VALUE;
    List<BackupCheckpoint> kept = all.subList(first, all.size());
    for (BackupCheckpoint checkpoint : kept) {
      BackupManifest manifest = BackupManifest.readEither(objects, storeId, checkpoint);
      manifest.files().forEach(file -> unused.remove(file.sha256()));
      erasedTo = Math.min(erasedTo, manifest.erasedTo());
    }
    List<String> obsolete =
        abandoned(uploads.stream().filter(not(kept::contains)).toList(), now, erasedTo, unused);
    for (BackupCheckpoint old : all.subList(0, first)) {
      if (!deleteManifests(old, mayDelete)) {
        return false;
      }
    }
    BackupCheckpoint.list(objects, storeId, BackupCheckpoint.EXPIRED).stream()
        .filter(not(kept::contains))
        .forEach(expired -> obsolete.add(expired.path(storeId, BackupCheckpoint.EXPIRED)));
    unused.stream()
        .filter(name -> name.matches("[0-9a-f]{64}"))
        .forEach(name -> obsolete.add(storeId + "/" + BackupManifest.FILES + "/" + name));
    obsolete.addAll(logBefore(all.get(first).revision(), catalog));
    obsolete.addAll(supersededErasures());
    return delete(obsolete, mayDelete)
        && finishErasures(erasedTo, all.get(first), catalog, mayDelete);
  }

  /** Marks the checkpoint first, so that a verification can tell a stopped run from damage. */
  private boolean deleteManifests(BackupCheckpoint old, BooleanSupplier mayDelete) {
    if (!mayDelete.getAsBoolean()) {
      return false;
    }
    try {
      objects.create(old.path(storeId, BackupCheckpoint.EXPIRED), ObjectStore.Content.EMPTY);
    } catch (StoreException _) {
      // A full storage needs the deletion all the more. An unreachable one fails that too.
    }
    return delete(
        List.of(
            old.path(storeId, BackupCheckpoint.COPIES),
            old.path(storeId, BackupCheckpoint.COMPLETE)),
        mayDelete);
  }

  /** Returns whether all objects were deleted. */
  private boolean delete(List<String> paths, BooleanSupplier mayDelete) {
    for (String path : paths) {
      if (!mayDelete.getAsBoolean()) {
        return false;
      }
      objects.delete(path);
    }
    return true;
  }

  /** The marks of the checkpoints whose manifests have a copy. */
  private List<String> needlessMarks() {
    var copied = BackupCheckpoint.list(objects, storeId, BackupCheckpoint.COPIES);
    return Stream.of(BackupCheckpoint.UPLOADING, BackupCheckpoint.EXPIRED)
        .flatMap(
            marks ->
                BackupCheckpoint.list(objects, storeId, marks).stream()
                    .filter(copied::contains)
                    .map(marked -> marked.path(storeId, marks)))
        .toList();
  }

  /**
   * Returns the uploads that are old, or have erased data that no kept checkpoint has. Keeps the
   * files of the other uploads.
   */
  private List<String> abandoned(
      List<BackupCheckpoint> uploads, Instant now, long erasedTo, Set<String> unused) {
    List<String> paths = new ArrayList<>();
    for (BackupCheckpoint upload : uploads) {
      BackupManifest manifest =
          upload.createdAt().isBefore(now.minus(ABANDONED_AFTER))
              ? null
              : BackupManifest.read(objects, storeId, upload, BackupCheckpoint.UPLOADING);
      if (manifest == null || manifest.erasedTo() < erasedTo) {
        paths.add(upload.path(storeId, BackupCheckpoint.UPLOADING));
      } else {
        manifest.files().forEach(file -> unused.remove(file.sha256()));
      }
    }
    return paths;
  }

  /**
   * Deletes the last objects that may have the data of the erasures up to {@code erasedTo}, and
   * marks that data as gone. Returns false if such an object is still needed.
   */
  private boolean finishErasures(
      long erasedTo, BackupCheckpoint oldest, BackupCatalog catalog, BooleanSupplier mayDelete) {
    if (erasedTo == 0 || erasedTo <= Mark.readErasedTo(objects, storeId)) {
      return true;
    }
    // In an idle store, no later checkpoint would ever make these objects obsolete.
    List<String> rest = new ArrayList<>();
    catalog.log().stream()
        .filter(object -> !object.isHeartbeat() && object.last() == oldest.revision())
        .forEach(object -> rest.add(object.path(storeId)));
    if (!rest.isEmpty()
        && catalog.log().stream().noneMatch(object -> object.previous() == oldest.revision())) {
      return false; // the log must continue the checkpoint, which the next round ensures
    }
    for (var leftByCrash : objects.list(DirectoryObjectStore.UNFINISHED, "").entrySet()) {
      if (leftByCrash.getValue().modified().isBefore(oldest.createdAt())) {
        rest.add(DirectoryObjectStore.UNFINISHED + "/" + leftByCrash.getKey());
      }
    }
    if (!delete(rest, mayDelete) || !mayDelete.getAsBoolean()) {
      return false;
    }
    Mark.writeErasedTo(objects, storeId, erasedTo);
    return true;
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
    for (Mark kind : List.of(Mark.GAP, Mark.LOSS)) {
      kind.read(objects, storeId)
          .filter(name -> name[1] < revision)
          .forEach(name -> paths.add(kind.path(storeId, name)));
    }
    return paths;
  }
}
