package io.varve.backup;

import io.varve.log.codec.BatchCodec;
import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Downloads every object of one store's backup, and collects the faults. Used once, by one thread.
 */
final class BackupVerifier {
  private final ObjectStore objects;
  private final LongConsumer progress;

  /** The paths of the objects that were found intact. */
  private final Set<String> intact = new HashSet<>();

  private final Set<String> problems = new LinkedHashSet<>();

  /** Creates a verifier that tells {@code progress} the bytes of each part that it has read. */
  BackupVerifier(ObjectStore objects, LongConsumer progress) {
    this.objects = objects;
    this.progress = progress;
  }

  /**
   * Returns a sentence for each fault. A fault is reported only if it is found twice, because a
   * running server deletes old objects, and some storage lists an object while it is uploaded.
   */
  List<String> verify(BackupCatalog catalog) {
    check(catalog);
    if (!problems.isEmpty()) {
      Set<String> first = Set.copyOf(problems);
      problems.clear();
      check(BackupCatalog.read(objects, catalog.storeId()));
      problems.retainAll(first);
    }
    return List.copyOf(problems);
  }

  /** Whether the newest checkpoint and the log after it are intact. */
  boolean restoresNewest(BackupCatalog catalog) {
    BackupCheckpoint newest = catalog.newest();
    if (newest == null) {
      return false;
    }
    checkFiles(catalog.storeId(), newest, true);
    return checkLog(catalog, newest) >= catalog.lastRevision() && problems.isEmpty();
  }

  private void check(BackupCatalog catalog) {
    StoreId store = catalog.storeId();
    problems.addAll(catalog.readProblems(objects));
    Set<BackupCheckpoint> changing = new HashSet<>();
    changing.addAll(BackupCheckpoint.list(objects, store, BackupCheckpoint.UPLOADING));
    changing.addAll(BackupCheckpoint.list(objects, store, BackupCheckpoint.EXPIRED));
    // A mark explains a missing copy, but not a changed one.
    BackupCheckpoint.list(objects, store, BackupCheckpoint.COPIES).forEach(changing::remove);
    long replayed = -1;
    for (BackupCheckpoint checkpoint : catalog.checkpoints()) {
      checkFiles(store, checkpoint, changing.contains(checkpoint));
      if (checkpoint.revision() > replayed) {
        replayed = checkLog(catalog, checkpoint);
      }
    }
    for (LogObject object : catalog.log()) { // heartbeats, and what no replay has reached
      checkOnce(object.path(store), () -> object.read(objects, store));
    }
  }

  private void checkFiles(StoreId store, BackupCheckpoint checkpoint, boolean mayLackCopy) {
    BackupManifest manifest;
    try {
      manifest = BackupManifest.readEither(objects, store, checkpoint);
    } catch (StoreException e) {
      problems.add(BackupErrors.damageOf(e));
      return;
    }
    checkManifest(store, checkpoint, BackupCheckpoint.COMPLETE);
    if (manifest.hasCopy() && !mayLackCopy) {
      checkManifest(store, checkpoint, BackupCheckpoint.COPIES);
    }
    for (BackupManifest.File file : manifest.files()) {
      checkOnce(
          file.path(store),
          () -> file.read(objects, store, () -> part -> progress.accept(part.remaining())));
    }
  }

  private void checkManifest(StoreId store, BackupCheckpoint checkpoint, String directory) {
    checkOnce(
        checkpoint.path(store, directory),
        () -> BackupManifest.read(objects, store, checkpoint, directory));
  }

  /**
   * Replays the log, which reveals whether the backup contains two conflicting histories. Returns
   * the revision that the replay has reached.
   */
  private long checkLog(BackupCatalog catalog, BackupCheckpoint from) {
    try {
      LogReader.Result result =
          new LogReader(objects, catalog)
              .replay(
                  from,
                  new RestoreTarget.Newest(),
                  logged -> progress.accept(BatchCodec.recordBytes(logged)));
      result.intact().forEach(object -> intact.add(object.path(catalog.storeId())));
      return result.revision();
    } catch (StoreException e) {
      problems.add(BackupErrors.damageOf(e));
      return from.revision();
    }
  }

  private void checkOnce(String path, Runnable read) {
    try {
      if (!intact.contains(path)) {
        read.run();
        intact.add(path);
      }
    } catch (StoreException e) {
      problems.add(BackupErrors.damageOf(e));
    }
  }
}
