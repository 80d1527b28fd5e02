package io.varve.backup;

import io.varve.checkpoint.CheckpointEngine;
import io.varve.model.Sha256;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.Waits;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.io.DurableFiles;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.recovery.CheckpointDescriptor;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageService;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a checkpoint, and uploads the files of the checkpoint that the backup lacks. The local
 * checkpoint is deleted after each attempt, so that no checkpoint occupies the disk while the
 * bucket is unavailable. The next attempt finds the files that were already uploaded. Used by one
 * thread, except for {@link #drop} and {@link #isStalled}.
 */
final class CheckpointUploader {
  private static final Logger log = LoggerFactory.getLogger(CheckpointUploader.class);

  private final BackupObjects objects;
  private final CheckpointEngine engine;
  private final Path directory;
  private final BackupCounters counters;
  private final InstantSource clock;

  /** The hashes of the SST files of the last attempt, so that only new files are read. */
  private Map<FileIdentity, String> hashes = Map.of();

  /** The keys of the files in the backup, by their hashes, as far as they are known. */
  private final Map<String, String> keys = new HashMap<>();

  private volatile boolean isDropped;

  /** Paces the running upload; null if there is none. */
  private volatile @Nullable UploadPacer pacer;

  /** When the running upload last made progress; null if there is none. */
  private volatile @Nullable Instant progressAt;

  /**
   * Identifies a file. The name alone is not sufficient, because a restore or a copy from another
   * node can reuse a name.
   */
  private record FileIdentity(String name, @Nullable Object key, long bytes, FileTime modified) {}

  CheckpointUploader(
      BackupObjects objects,
      CheckpointEngine engine,
      Path directory,
      BackupCounters counters,
      InstantSource clock) {
    this.clock = clock;
    this.objects = objects;
    this.engine = engine;
    this.directory = directory;
    this.counters = counters;
  }

  /**
   * Returns the checkpoint, or null if it was not completed. Its manifest stays in {@link
   * BackupCheckpoint#UPLOADING} too.
   *
   * @param damaged the hashes of files that are to be replaced; the hashes of the replaced files
   *     are removed from this set
   * @param mayComplete runs after the last file is uploaded, and tells whether the manifest may be
   *     written
   */
  @Nullable BackupCheckpoint upload(
      MvccStore store, Set<String> damaged, Waits.Interruptible<Boolean> mayComplete)
      throws InterruptedException {
    deleteDirectory();
    isDropped = false;
    progressAt = clock.instant();
    pacer = new UploadPacer(() -> store.visible().value(), System::nanoTime);
    try {
      Path database = Files.createDirectories(directory).resolve("db");
      long erasedTo = store.eraser().erasedTo(); // first, because a later copy is clean too
      StoreId storeId = store.storeId();
      if (erasedTo < store.eraser().newest() && erasedTo < Mark.readErasedTo(objects, storeId)) {
        // The previous leader had finished an erasure, but this node has not.
        Mark.writeErasedTo(objects, storeId, erasedTo);
      }
      CheckpointDescriptor created = store.checkpoint(database);
      Instant createdAt =
          Instant.ofEpochMilli(Math.max(store.clock().millis(), store.logExport().lastTimeMs()));
      var manifest =
          new BackupManifest(
              created.storeId().text(),
              created.revision().value(),
              created.ceiling().value(),
              created.formatVersion(),
              hash(database),
              true,
              erasedTo);

      BackupCheckpoint checkpoint = manifest.describe(createdAt);
      var content = ObjectStore.Content.of(manifest.encode());
      // First, so that retention on another node leaves the files alone.
      objects.create(checkpoint.path(storeId, BackupCheckpoint.UPLOADING), content);
      long bytes = uploadMissing(storeId, manifest, database, damaged);
      if (!mayComplete.run()) {
        return null;
      }
      // Again, because a deletion may have been under way.
      bytes += uploadMissing(storeId, manifest, database, damaged);
      objects.create(checkpoint.path(storeId, BackupCheckpoint.COMPLETE), content);
      objects.create(checkpoint.path(storeId, BackupCheckpoint.COPIES), content);
      log.info(
          "Backed up checkpoint {} of store {}: uploaded {} of its {} bytes",
          checkpoint.id(),
          storeId,
          bytes,
          checkpoint.bytes());
      return checkpoint;
    } catch (IOException e) {
      throw isDropped
          ? dropped()
          : StoreErrors.io("read a checkpoint for the backup", e.toString(), e);
    } catch (StoreException e) {
      if (!isDropped && e.code() == ErrorCode.STORAGE_CORRUPTED) {
        store.integrity().verifyFiles(); // the store must learn of corruption in its own files
      }
      throw isDropped ? dropped() : e;
    } finally {
      progressAt = null;
      pacer = null;
      deleteDirectory();
    }
  }

  private List<BackupManifest.File> hash(Path database) throws IOException {
    List<Path> paths;
    try (Stream<Path> entries = Files.list(database)) {
      paths = entries.sorted().toList();
    }
    Map<FileIdentity, String> next = new HashMap<>();
    List<BackupManifest.File> files = new ArrayList<>();
    for (Path path : paths) {
      String name = String.valueOf(path.getFileName());
      BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
      var identity = new FileIdentity(name, file.fileKey(), file.size(), file.lastModifiedTime());
      String sha256 = name.endsWith(".sst") ? hashes.get(identity) : null;
      if (sha256 == null) {
        try (InputStream content = Files.newInputStream(path)) {
          sha256 = Sha256.of(content, _ -> advance());
        }
      }
      next.put(identity, sha256);
      files.add(new BackupManifest.File(name, file.size(), sha256));
    }
    hashes = next;
    return files;
  }

  /** Uploads the files that are missing or damaged in the backup. Returns their bytes. */
  private long uploadMissing(
      StoreId storeId, BackupManifest manifest, Path database, Set<String> damaged) {
    Map<String, ObjectStore.Metadata> stored = objects.list(storeId, BackupManifest.FILES);
    String key = objects.encryption().primaryKey();
    keys.keySet().retainAll(stored.keySet());
    Map<String, BackupManifest.File> missing = new LinkedHashMap<>();
    for (BackupManifest.File file : manifest.files()) {
      ObjectStore.Metadata found = stored.get(file.sha256());
      if (found == null
          || !hasKey(storeId, file, key)
          || !objects.hasSize(found, storeId, file)
          || damaged.contains(file.sha256())) {
        missing.put(file.sha256(), file);
      }
    }
    verify(
        database,
        missing.values().stream().map(BackupManifest.File::name).collect(Collectors.toSet()));
    for (BackupManifest.File file : missing.values()) {
      advance();
      Path path = database.resolve(file.name());
      var content =
          new ObjectStore.Content(() -> Files.newInputStream(path), file.bytes(), file.sha256());
      objects.storeFile(
          file.path(storeId),
          content,
          stored.containsKey(file.sha256()),
          directory.resolve("encrypted"));
      keys.put(file.sha256(), key);
      damaged.remove(file.sha256());
      counters.uploadedBytes.add(file.bytes());
    }
    return missing.values().stream().mapToLong(BackupManifest.File::bytes).sum();
  }

  /**
   * A file with another key is uploaded again, or an old key would be needed for as long as the
   * store keeps the file. Throws {@code BACKUP_KEY_MISSING} if the keyset lacks that other key.
   */
  private boolean hasKey(StoreId storeId, BackupManifest.File file, String key) {
    if (!objects.encryption().isOn()) {
      return true;
    }
    advance();
    // Only a match is taken from the cache, so that a wrong keyset never passes for a rotation.
    return key.equals(
        keys.compute(
            file.sha256(),
            (_, known) -> key.equals(known) ? known : objects.keyOf(file.path(storeId))));
  }

  /**
   * Reads every block of some files, because a corrupt checkpoint must not displace the intact
   * checkpoints.
   */
  private void verify(Path database, Set<String> names) {
    if (names.isEmpty()) {
      return;
    }
    try (StorageService copy = engine.openReadOnly(database, directory)) {
      for (StorageFile file : copy.files()) {
        advance();
        if (names.contains(file.name())) {
          copy.verify(file);
        }
      }
    }
  }

  /**
   * Deletes the checkpoint that is being uploaded, whose links may keep replaced files on the disk.
   */
  void drop() {
    isDropped = true;
    UploadPacer running = pacer;
    if (running != null) {
      running.cancel();
    }
    deleteDirectory();
  }

  boolean isStalled(Duration limit) {
    Instant last = progressAt;
    return last != null && Duration.between(last, clock.instant()).compareTo(limit) > 0;
  }

  /**
   * Yields to writers, and notes progress. Throws {@code DISK_FULL} if the checkpoint was dropped.
   */
  private void advance() {
    if (!isDropped) {
      var _ = Objects.requireNonNull(pacer).pauseIfDue();
    }
    if (isDropped) {
      throw dropped();
    }
    progressAt = clock.instant();
  }

  private static StoreException dropped() {
    return StoreErrors.of(
        ErrorCode.DISK_FULL,
        "The checkpoint was dropped, because the disk is full or the service stops.");
  }

  private synchronized void deleteDirectory() {
    try {
      DurableFiles.deleteTree(directory, _ -> {});
    } catch (IOException e) {
      log.warn("Cannot delete {}; the next checkpoint or start tries again", directory, e);
    }
  }
}
