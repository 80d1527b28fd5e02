package io.varve.backup;

import io.varve.checkpoint.CheckpointEngine;
import io.varve.checkpoint.RestoreSource;
import io.varve.log.LogRecord;
import io.varve.log.codec.BatchCodec;
import io.varve.migration.Formats;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.StoreException;
import io.varve.model.history.ClockError;
import io.varve.model.io.DurableFiles;
import io.varve.mvcc.LogImport;
import io.varve.mvcc.schema.ClockErrorTable;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.StorageService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Gatherers;
import org.apache.commons.io.file.PathUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds the database of one moment from a checkpoint of a backup and the log after it. */
record BackupRestore(
    BackupLocation location,
    RestoreTarget target,
    long keepFreeBytes,
    CheckpointEngine engine,
    InstantSource clock)
    implements RestoreSource {
  private static final Logger log = LoggerFactory.getLogger(BackupRestore.class);

  private static final int DOWNLOADS = 4;

  /** How far the clock that timestamped a commit may legitimately be ahead of the local clock. */
  private static final long MAX_CLOCK_SKEW_MS = 10_000;

  /** The bytes that are replayed between two checks of the free space. */
  private static final long STEP_BYTES = 16 << 20;

  /** How many steps' worth of bytes a flush and a compaction may write before the next check. */
  private static final int STEPS_AHEAD = 4;

  /** A checkpoint whose files are in the copy. */
  private record Base(BackupCheckpoint checkpoint, BackupManifest manifest) {}

  @Override
  public String name() {
    return location + " at " + target;
  }

  @Override
  public @Nullable String nameWithoutTarget() {
    var newest = new RestoreTarget.Newest();
    return target.equals(newest) ? null : location + " at " + newest;
  }

  @Override
  public Copy copyTo(Path database) {
    try (ObjectStore objects = location.connectPatiently()) {
      List<BackupCatalog> all = BackupLocation.catalogs(objects);
      BackupCatalog catalog = location.select(all);
      BackupCatalog.Range range = rangeOf(catalog, all);
      List<String> warnings = new ArrayList<>();
      Base base = downloadCheckpoint(objects, catalog, range, database, warnings);
      LogReader.Result replayed =
          replay(new LogReader(objects, catalog), base.checkpoint, database);
      long revision = replayed.revision();
      warnings.addAll(replayed.damage());
      List<LostRevisionTable.Loss> losses = catalog.readLosses(objects);
      List<ClockError> clockErrors = catalog.readClockErrors(objects);
      requireReached(catalog, replayed, warnings);
      requireRightClock(replayed, clockErrors);
      requireExact(revision, losses);
      StoreId lineageId;
      try (StorageService copy = engine.open(database)) {
        lineageId = new StoreMeta(copy).lineageId();
        losses.stream()
            .filter(loss -> loss.range().above().value() >= base.checkpoint.revision())
            .filter(loss -> loss.range().above().value() < revision)
            .forEach(new LostRevisionTable(copy, clock)::copy);
        clockErrors.forEach(new ClockErrorTable(copy)::add);
      }
      if (target instanceof RestoreTarget.Newest && revision < catalog.lastRevision()) {
        warnings.addFirst(
            "This is not the newest state: the store had reached revision %s, but its backup can restore only revision %s."
                .formatted(catalog.lastRevision(), revision));
        for (BackupCatalog.Break missing : catalog.readBreaksAfter(revision, objects)) {
          warnings.add(missing.describe(catalog.storeId()));
        }
      }
      // Clients may also have seen the revisions of a store that was restored from the same one.
      long ceiling =
          all.stream()
              .mapToLong(BackupCatalog::lastRevision)
              .reduce(base.manifest.ceiling(), Math::max);
      return new Copy(
          base.checkpoint.id(),
          new Revision(revision),
          ceiling,
          completeUpTo(range, revision),
          warnings,
          laterErasures(objects, all, lineageId, revision));
    } catch (IOException e) {
      throw cannotWrite(e);
    }
  }

  /**
   * Returns the last erasure after {@code revision} of each store of a lineage. The other stores
   * count too, because one of them may have replaced the restored store.
   */
  List<LaterErasure> laterErasures(
      ObjectStore objects, List<BackupCatalog> all, StoreId lineageId, long revision) {
    List<LaterErasure> found = new ArrayList<>();
    for (BackupCatalog store : all.reversed()) {
      BackupLocation ofStore = location.ofStore(store.storeId());
      var newest = ofStore.at(new RestoreTarget.Newest(), keepFreeBytes, engine, clock);
      store
          .readLastErasureAfter(revision, lineageId, objects)
          .ifPresent(last -> found.add(new LaterErasure(last, newest)));
    }
    return found;
  }

  private BackupCatalog.Range rangeOf(BackupCatalog catalog, List<BackupCatalog> all) {
    List<BackupCatalog.Range> ranges = catalog.ranges();
    for (BackupCatalog.Range range : ranges.reversed()) {
      if (covers(range)) {
        return range;
      }
    }
    for (BackupCatalog other : all.reversed()) {
      if (!(target instanceof RestoreTarget.Newest)
          && other.ranges().stream().anyMatch(this::covers)) {
        throw BackupErrors.inOtherStore(target, catalog.storeId(), other.storeId());
      }
    }
    throw ranges.isEmpty()
        ? BackupErrors.noCheckpoint(catalog.storeId())
        : BackupErrors.notCovered(target, ranges);
  }

  private boolean covers(BackupCatalog.Range range) {
    return target.includes(range.fromRevision(), range.fromTime().toEpochMilli())
        && switch (target) {
          case RestoreTarget.Newest _ -> true;
          case RestoreTarget.AtRevision at -> at.revision() <= range.toRevision();
          // A checkpoint without a log has no exact time.
          case RestoreTarget.AtTime at ->
              at.timeMs() <= range.toTime().toEpochMilli()
                  && range.toTime().isAfter(range.fromTime());
        };
  }

  /**
   * Downloads the newest intact checkpoint before the target. Adds the damage of later checkpoints
   * to {@code damage}.
   */
  private Base downloadCheckpoint(
      ObjectStore objects,
      BackupCatalog catalog,
      BackupCatalog.Range range,
      Path database,
      List<String> damage)
      throws IOException {
    for (BackupCheckpoint checkpoint : catalog.checkpoints().reversed()) {
      if (checkpoint.revision() > range.toRevision()
          || !target.includes(checkpoint.revision(), checkpoint.createdAt().toEpochMilli())) {
        continue;
      }
      log.info(
          "Restoring store {} from {}: checkpoint {} of {} bytes, then the log up to {}",
          catalog.storeId(),
          location,
          checkpoint.id(),
          checkpoint.bytes(),
          target);
      try {
        var manifest = BackupManifest.readEither(objects, catalog.storeId(), checkpoint);
        download(objects, catalog.storeId(), manifest, database);
        return new Base(checkpoint, manifest);
      } catch (StoreException e) {
        damage.add(
            "Checkpoint %s cannot be used. %s"
                .formatted(checkpoint.id(), BackupErrors.damageOf(e)));
        PathUtils.cleanDirectory(database);
      }
    }
    throw BackupErrors.damaged(damage);
  }

  private Instant completeUpTo(BackupCatalog.Range range, long revision) {
    return switch (target) {
      case RestoreTarget.Newest _ ->
          revision == range.toRevision() ? range.toTime() : Instant.EPOCH;
      case RestoreTarget.AtRevision _ -> Instant.EPOCH; // only up to its last commit
      case RestoreTarget.AtTime at -> Instant.ofEpochMilli(at.timeMs());
    };
  }

  private void download(
      ObjectStore objects, StoreId storeId, BackupManifest manifest, Path database) {
    Formats.require(manifest.formatVersion());
    RestoreSource.requireSpace(database, manifest.totalBytes() + keepFreeBytes);
    Function<BackupManifest.File, Path> download =
        file -> downloadOrRebuild(objects, storeId, manifest, file, database.resolve(file.name()));
    var _ = manifest.files().stream().gather(Gatherers.mapConcurrent(DOWNLOADS, download)).toList();
  }

  /**
   * Downloads one file of a checkpoint. If an OPTIONS file is damaged, the file is left out, and if
   * a damaged file can be derived from the manifest, the file is rebuilt. Damage to these small
   * files must not end the restore, because they hold no data and all checkpoints share them.
   * Damage to any other file throws {@code BACKUP_DAMAGED}.
   */
  private static Path downloadOrRebuild(
      ObjectStore objects,
      StoreId storeId,
      BackupManifest manifest,
      BackupManifest.File file,
      Path path) {
    try {
      try (var channel =
          FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        file.read(objects, storeId, () -> writerFromStart(channel));
        channel.force(true); // now, so that the store is closed only briefly for the swap
      } catch (StoreException e) {
        String damage = BackupErrors.damageOf(e);
        if (file.name().startsWith("OPTIONS-")) {
          Files.delete(path); // RocksDB writes it at each start
        } else {
          String content = manifest.derive(file).orElseThrow(() -> e);
          Files.writeString(
              path,
              content,
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.WRITE,
              StandardOpenOption.SYNC);
        }
        log.warn("{} The restore does not need this object", damage);
      }
      return path;
    } catch (IOException e) {
      throw cannotWrite(e);
    }
  }

  private static Consumer<ByteBuffer> writerFromStart(FileChannel channel) {
    AtomicLong position = new AtomicLong();
    return part -> {
      try {
        while (part.hasRemaining()) {
          position.addAndGet(channel.write(part, position.get()));
        }
      } catch (IOException e) {
        throw cannotWrite(e);
      }
    };
  }

  private static StoreException cannotWrite(IOException e) {
    return StoreErrors.io(
        "write the restored copy; check its disk and the free space", e.toString(), e);
  }

  /** Ends the replay before it fills the disk, on which the store may still be running. */
  private LogReader.Result replay(LogReader reader, BackupCheckpoint checkpoint, Path database)
      throws IOException {
    Path scratch = Files.createDirectory(database.resolve("replay"));
    var uncheckedBytes = new AtomicLong();
    Consumer<LogRecord> spaceCheck =
        logged -> {
          if (uncheckedBytes.addAndGet(BatchCodec.recordBytes(logged)) >= STEP_BYTES) {
            long neededBytes = STEPS_AHEAD * uncheckedBytes.getAndSet(0);
            RestoreSource.requireSpace(database, neededBytes + keepFreeBytes);
          }
        };
    LogReader.Result result;
    try (LogImport copy = new LogImport(engine.open(database), scratch, clock)) {
      result = reader.replay(checkpoint, target, spaceCheck.andThen(copy::apply));
      copy.removeErasedVersions();
    }
    DurableFiles.deleteTree(scratch, _ -> {});
    return result;
  }

  /**
   * Refuses an explicit target if damage has ended, or may have ended, the replay before the
   * target.
   */
  private void requireReached(
      BackupCatalog catalog, LogReader.Result replayed, List<String> damage) {
    long revision = replayed.revision();
    boolean isReached =
        switch (target) {
          case RestoreTarget.Newest _ -> true;
          case RestoreTarget.AtRevision at -> at.revision() == revision;
          case RestoreTarget.AtTime at ->
              catalog.log().stream()
                  .anyMatch(object -> object.last() == revision && object.upToMs() >= at.timeMs());
        };
    if (!isReached && replayed.next() == null && !damage.isEmpty()) {
      throw BackupErrors.damaged(damage);
    }
  }

  /**
   * Refuses a target time if commits may have been made at that time but were timestamped
   * differently by a wrong clock.
   */
  private void requireRightClock(LogReader.Result replayed, List<ClockError> clockErrors) {
    LogRecord next = replayed.next();
    if (target instanceof RestoreTarget.AtTime at
        && (clockErrors.stream().anyMatch(error -> error.contains(at.timeMs()))
            || (next != null && next.timeMs() > clock.millis() + MAX_CLOCK_SKEW_MS))) {
      throw BackupErrors.wrongClock(target, replayed.revision());
    }
  }

  /** Refuses a target if the state at the target is not certainly the state at {@code revision}. */
  private void requireExact(long revision, List<LostRevisionTable.Loss> losses) {
    for (LostRevisionTable.Loss loss : losses) {
      boolean isLost =
          switch (target) {
            case RestoreTarget.Newest _ -> false;
            case RestoreTarget.AtRevision at -> loss.range().contains(at.revision());
            case RestoreTarget.AtTime at ->
                at.timeMs() > loss.sinceMs() && at.timeMs() <= loss.untilMs();
          };
      if (isLost && loss.range().above().value() == revision) {
        throw BackupErrors.lost(target, revision);
      }
    }
    if (target instanceof RestoreTarget.AtRevision at && at.revision() != revision) {
      throw BackupErrors.skipped(target, revision);
    }
  }
}
