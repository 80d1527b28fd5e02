package io.varve.checkpoint;

import static java.util.function.Predicate.not;

import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import io.varve.mvcc.ErasureReplay;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.erasure.ErasureLedger;
import io.varve.mvcc.recovery.RestorePreparer;
import io.varve.mvcc.recovery.WarningNames;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.StorageService;
import io.varve.txn.coordination.RestoredJobs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Replaces the store with a verified checkpoint or backup. Used by one thread at a time. */
final class CheckpointRestorer {
  private static final Logger log = LoggerFactory.getLogger(CheckpointRestorer.class);

  /**
   * The name of a file in the database directory. The file names the checkpoint that was last
   * restored at startup because of a setting. Other restores copy the file, because the setting may
   * still be present at the next start.
   */
  static final String RESTORED = "RESTORED";

  /**
   * The directory in which a forced restore, or one at startup, keeps the stores that it has
   * replaced.
   */
  static final String REPLACED = "replaced";

  private final Path dataDirectory;
  private final Path database;
  private final CheckpointEngine engine;
  private final CheckpointReader content;
  private final Supplier<StoreId> newIds;
  private final ErasureLookup backup;
  private final InstantSource clock;
  private final FileOperations disk;

  /**
   * Whether the running restore has kept the replaced store. If so, the commit log of the replaced
   * store must be kept too.
   */
  private boolean keepsReplaced;

  CheckpointRestorer(
      Path dataDirectory,
      CheckpointEngine engine,
      Supplier<StoreId> newIds,
      ErasureLookup backup,
      InstantSource clock,
      FileOperations disk) {
    this.dataDirectory = dataDirectory;
    this.database = dataDirectory.resolve(DataDirectoryRestore.DATABASE);
    this.engine = engine;
    this.content = new CheckpointReader(engine);
    this.newIds = newIds;
    this.backup = backup;
    this.clock = clock;
    this.disk = disk;
  }

  /**
   * Restores a checkpoint that has just been verified.
   *
   * @param mark the content of the file {@link #RESTORED}, or null for no such file
   */
  RestoredCheckpoint restore(
      CheckpointManifest manifest, Path checkpoint, @Nullable String mark, StoreRestarter swap) {
    RestoreSource.requireSpace(dataDirectory, manifest.bytes());
    return restore(
        staging -> {
          copy(checkpoint, staging);
          return new RestoreSource.Copy(
              manifest.id(),
              manifest.descriptor().revision(),
              manifest.ceiling(),
              manifest.createdAt());
        },
        mark,
        swap);
  }

  /** Restores the database that {@code copying} writes to an empty directory. */
  RestoredCheckpoint restore(
      Function<Path, RestoreSource.Copy> copying, @Nullable String mark, StoreRestarter swap) {
    Path staging = dataDirectory.resolve(DataDirectoryRestore.STAGING);
    try {
      disk.deleteTree(staging);
      disk.createDirectories(staging);
      RestoreSource.Copy copy = copying.apply(staging);
      engine.open(staging).close(); // migrates an older copy while the store still serves
      RestoredCheckpoint restored =
          swap.whileClosed(lastAssigned -> install(copy, staging, mark, lastAssigned));
      log.info(
          "Restored checkpoint {}: store {} at revision {}",
          restored.id(),
          restored.storeId(),
          restored.revision());
      restored.warnings().forEach(log::warn);
      return restored;
    } finally {
      disk.deleteTreeQuietly(staging);
    }
  }

  /** Copies the database, and checks the copied bytes against the checksums of the checkpoint. */
  private void copy(Path checkpoint, Path staging) {
    Map<String, String> sums = CheckpointVerifier.sums(checkpoint);
    for (Path file : FileOperations.list(checkpoint.resolve(CheckpointVerifier.DATABASE))) {
      String name = FileOperations.name(file);
      String copied = disk.copy(file, staging.resolve(name));
      String path = CheckpointVerifier.DATABASE + "/" + name;
      if (!copied.equals(sums.get(path))) {
        throw StoreErrors.checkpointDamaged(
            FileOperations.name(checkpoint), "File " + path + " was changed.");
      }
    }
  }

  private RestoredCheckpoint install(
      RestoreSource.Copy staged, Path staging, @Nullable String mark, long lastAssigned) {
    StoreId newId = newIds.get();
    Revision revision = staged.revision();
    long above = RevisionJump.ceiling(Math.max(lastAssigned, staged.ceiling()), clock.instant());
    Revision ceiling;
    boolean hasErasures;
    Path scratch = staging.resolve("scratch");
    List<String> warnings = new ArrayList<>(staged.warnings());
    try (StorageService copy = engine.open(staging)) {
      if (CoordinationTable.wasUsed(copy)) {
        warnings.add(
            "Queues are restored too, so jobs that were finished since then may run again, and"
                + " later jobs are gone. All locks and claims have ended.");
      }
      ceiling =
          RestorePreparer.prepare(
              copy, revision, staged.time(), clock.instant(), newId, above, replacedLog());
      var ledger = new ErasureLedger(copy);
      // An earlier restore has dealt with the jobs of these erasures.
      Set<ErasureLedger.Known> settled = Set.copyOf(ledger.listLost());
      List<RestoreSource.LaterErasure> later =
          adoptErasuresOfReplacedStore(staged, ledger, warnings)
              ? staged.laterErasures()
              : withErasuresOfOwnBackup(staged, new StoreMeta(copy).lineageId(), warnings);
      adoptLaterErasures(later, ledger, scratch, warnings);
      hasErasures = !ledger.list().isEmpty();
      deadLetterErasedJobs(
          copy, ledger.listLost().stream().filter(not(settled::contains)).toList(), warnings);
    }
    if (hasErasures) {
      disk.createDirectories(scratch);
      warnings.addAll(ErasureReplay.run(() -> engine.open(staging), scratch, clock));
      disk.deleteTree(scratch);
    }
    if (mark != null) {
      disk.write(staging.resolve(RESTORED), (mark + "\n").getBytes(StandardCharsets.US_ASCII));
    }
    disk.syncTree(staging);
    disk.rename(staging, dataDirectory.resolve(DataDirectoryRestore.READY));
    disk.sync(dataDirectory);
    DataDirectoryRestore.finish(dataDirectory, disk);
    return new RestoredCheckpoint(staged.id(), newId, revision, ceiling, warnings);
  }

  private void deadLetterErasedJobs(
      StorageService copy, List<ErasureLedger.Known> erasures, List<String> warnings) {
    var queues = new WarningNames();
    new RestoredJobs(new CoordinationTable(copy), clock.millis())
        .deadLetterPossiblyErased(erasures)
        .forEach(queues::add);
    queues.warn(
        warnings,
        "These queues may have jobs that were erased: %s. Those jobs are now dead letters. To"
            + " erase all jobs of a queue, run varve erase NAME --all. To deliver a job at"
            + " once, run varve queue requeue NAME ID.");
  }

  /**
   * Warns and returns false if no store of the same lineage is replaced, or if that store is
   * unreadable. Only that store knows all erasures; any backup may lack the latest ones.
   */
  private boolean adoptErasuresOfReplacedStore(
      RestoreSource.Copy staged, ErasureLedger ledger, List<String> warnings) {
    try {
      if (hasTables() && content.reading(database, ledger::adopt)) {
        return true;
      }
      warnings.add(
          ("This disk has no record of the erasures after revision %s (%s), so the restore repeats"
                  + " only the erasures that a continuous backup has recorded. If the audit log"
                  + " lists a later erasure, repeat that erasure before you start the workers.")
              .formatted(staged.revision(), staged.time()));
    } catch (StoreException _) {
      warnings.add(
          "The erasures of the replaced store cannot be read, so erased values may be back. Repeat"
              + " the erasures that the audit log lists.");
    }
    return false;
  }

  /** Returns the later erasures of the source, and those of this server's continuous backup. */
  private List<RestoreSource.LaterErasure> withErasuresOfOwnBackup(
      RestoreSource.Copy staged, StoreId lineageId, List<String> warnings) {
    Map<String, RestoreSource.LaterErasure> bySource = new LinkedHashMap<>();
    staged.laterErasures().forEach(later -> bySource.put(later.source().name(), later));
    try {
      backup
          .after(lineageId, staged.revision().value())
          .forEach(later -> bySource.putIfAbsent(later.source().name(), later));
    } catch (StoreException e) {
      warnings.add(
          ("The erasures in the backup at varve.backup.url cannot be listed (%s), so erased values"
                  + " and jobs may be back. Repeat the erasures that the audit log lists.")
              .formatted(e.code()));
    }
    return List.copyOf(bySource.values());
  }

  /**
   * Copies the erasures that the ledger lacks from a second, later copy of the backup. The log
   * alone would not tell which values an erasure has spared.
   */
  private void adoptLaterErasures(
      List<RestoreSource.LaterErasure> erasures,
      ErasureLedger ledger,
      Path scratch,
      List<String> warnings) {
    // The warnings wait until the end, because another store's backup may supply the erasure.
    Map<RestoreSource.LaterErasure, String> causes = new LinkedHashMap<>();
    for (RestoreSource.LaterErasure later : erasures) {
      try {
        if (!ledger.knows(later.revision())) {
          copyErasures(later.source(), ledger, scratch);
          causes.put(later, "");
        }
      } catch (StoreException e) {
        causes.put(later, " (" + e.code() + ")");
      }
    }
    causes.keySet().removeIf(later -> ledger.knows(later.revision()));
    causes.forEach(
        (later, cause) ->
            warnings.add(
                ("The erasures up to revision %s cannot be taken from %s%s, so erased values and"
                        + " jobs may be back. Repeat the erasures that the audit log lists.")
                    .formatted(later.revision(), later.source().name(), cause)));
  }

  private void copyErasures(RestoreSource source, ErasureLedger ledger, Path scratch) {
    log.info("Reading the erasures after the restored moment from {}", source.name());
    try {
      disk.createDirectories(scratch);
      var _ = source.copyTo(scratch);
      var _ = content.reading(scratch, ledger::adopt);
    } finally {
      disk.deleteTree(scratch);
    }
  }

  private boolean hasTables() {
    return FileOperations.list(database).stream()
        .anyMatch(file -> FileOperations.name(file).endsWith(".sst"));
  }

  /** Runs a swap, and keeps the replaced store in {@link #REPLACED} if that leaves enough room. */
  RestoredCheckpoint keepingReplaced(long keepFreeBytes, Supplier<RestoredCheckpoint> swap) {
    String outcome;
    try {
      RestoreSource.requireSpace(dataDirectory, keepFreeBytes);
      outcome = keep();
      keepsReplaced = true;
    } catch (StoreException e) {
      outcome = "The replaced store is gone, because it could not be kept (" + e.code() + ").";
    }
    try {
      return swap.get().withWarning(outcome);
    } finally {
      keepsReplaced = false;
    }
  }

  /** The name of the log of the store in the data directory, which is removed with that store. */
  private @Nullable String replacedLog() {
    if (!FileOperations.exists(database) || keepsReplaced) {
      return null;
    }
    try {
      return content.reading(database, RestorePreparer::logOf);
    } catch (StoreException e) {
      log.warn(
          "The commit log of the replaced store is not deleted, because its name cannot be read."
              + " After this start, delete each directory of the commit log that is not named after"
              + " the new store's id, unless other stores share varve.log.dir. {}",
          StoreErrors.damage(e));
      return null;
    }
  }

  /** The content of the file {@link #RESTORED} of the store in the data directory, or null. */
  @Nullable String mark() {
    return markIn(dataDirectory);
  }

  static @Nullable String markIn(Path dataDirectory) {
    Path file = dataDirectory.resolve(DataDirectoryRestore.DATABASE).resolve(RESTORED);
    if (!FileOperations.isFile(file)) {
      return null;
    }
    return new String(FileOperations.read(file), StandardCharsets.US_ASCII).strip();
  }

  /** Replaces the file atomically. A failure is only logged, so that a full disk stops no start. */
  void replaceMark(String mark) {
    Path next = markFile().resolveSibling(RESTORED + ".tmp");
    try {
      disk.deleteTree(next);
      disk.write(next, (mark + "\n").getBytes(StandardCharsets.US_ASCII));
      disk.rename(next, markFile());
      disk.sync(database);
    } catch (StoreException e) {
      log.warn(
          "Cannot record varve.restore-to; remove it together with varve.restore. {}",
          e.getMessage());
    }
  }

  Path markFile() {
    return database.resolve(RESTORED);
  }

  /**
   * Returns the restarter that swaps the stores at startup. The store in the data directory is kept
   * in {@link #REPLACED} unless it is empty, because that store may be broken and no backup is
   * known to have its commits.
   */
  StoreRestarter atStart() {
    return work -> {
      long lastAssigned = 0;
      try {
        lastAssigned =
            FileOperations.exists(database)
                ? content.reading(database, RestorePreparer::lastAssigned)
                : 0;
        keepsReplaced = lastAssigned > 0;
      } catch (StoreException e) {
        log.warn("Cannot read the store that is replaced: {} The restore continues", e.detail());
        keepsReplaced = hasTables();
      }
      try {
        if (keepsReplaced) {
          log.warn(keep());
        }
        return work.apply(Math.max(lastAssigned, RestorePreparer.lastSynced(dataDirectory)));
      } finally {
        keepsReplaced = false;
      }
    };
  }

  /**
   * Keeps the replaced store by linking its SST files and copying its other files. The other files
   * cannot be linked, because they change again if the restore fails. Returns a sentence for the
   * operator.
   */
  private String keep() {
    Path parent = dataDirectory.resolve(REPLACED);
    String stamp = CheckpointId.stampOf(clock.instant());
    Path kept = parent.resolve(stamp);
    for (int i = 2; FileOperations.exists(kept); i++) {
      kept = parent.resolve(stamp + "-" + i);
    }
    Path copy = kept.resolve(DataDirectoryRestore.DATABASE);
    disk.createDirectories(copy);
    for (Path file : FileOperations.list(database)) {
      String name = FileOperations.name(file);
      if (name.endsWith(".sst")) {
        disk.link(file, copy.resolve(name));
      } else if (FileOperations.isFile(file)
          && !name.equals("LOCK")) { // to open it would release the lock
        var _ = disk.copy(file, copy.resolve(name));
      }
    }
    disk.syncTree(kept);
    disk.sync(parent);
    return "The replaced store is kept in %s/%s of the data directory, and its commit log stays where it is. Delete both once you no longer need them; see \"After a restore\" in docs/operate/backup.md"
        .formatted(REPLACED, FileOperations.name(kept));
  }
}
