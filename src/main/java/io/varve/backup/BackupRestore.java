package io.varve.backup;

import io.varve.log.LogRecord;
import io.varve.log.codec.BatchCodec;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.model.StoreId;
import io.varve.mvcc.LogImport;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.session.checkpoint.CheckpointEngine;
import io.varve.session.checkpoint.RestoreSource;
import io.varve.storage.StorageService;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Gatherers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.FileSystemUtils;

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

  @Override
  public String name() {
    return location + " at " + target;
  }

  @Override
  public Copy copyTo(Path database) {
    try (ObjectStore objects = location.connect()) {
      List<BackupCatalog> all = BackupLocation.catalogs(objects);
      BackupCatalog catalog = location.select(all);
      BackupCatalog.Range range = rangeOf(catalog, objects);
      BackupCheckpoint checkpoint = checkpointOf(catalog, range);
      var manifest =
          BackupManifest.read(objects, catalog.storeId(), checkpoint, BackupCheckpoint.COMPLETE);
      log.info(
          "Restoring store {} from {}: checkpoint {} of {} bytes, then the log up to {}",
          catalog.storeId(),
          location,
          checkpoint.id(),
          checkpoint.bytes(),
          target);
      download(objects, catalog.storeId(), manifest, database);
      long revision = replay(new LogReader(objects, catalog), checkpoint, database);
      List<LostRevisionTable.Loss> losses = catalog.readLosses(objects);
      requireExact(revision, losses);
      copyLosses(
          losses.stream().filter(loss -> isBetween(loss, checkpoint, revision)).toList(), database);
      // Clients may also have seen the revisions of a store that was restored from the same one.
      long ceiling =
          all.stream().mapToLong(BackupCatalog::lastRevision).reduce(manifest.ceiling(), Math::max);
      return new Copy(checkpoint.id(), new Revision(revision), ceiling, completeUpTo(range));
    }
  }

  private BackupCatalog.Range rangeOf(BackupCatalog catalog, ObjectStore objects) {
    List<BackupCatalog.Range> ranges = catalog.ranges();
    if (ranges.isEmpty()) {
      throw BackupErrors.noCheckpoint(catalog.storeId());
    }
    if (target instanceof RestoreTarget.Newest) {
      catalog.requireNoBreakAfter(ranges.getLast().toRevision(), objects);
      if (catalog.lastRevision() > ranges.getLast().toRevision()) {
        log.warn(
            "The store had reached revision {}, but its backup has a gap and no checkpoint after"
                + " it; restoring revision {}",
            catalog.lastRevision(),
            ranges.getLast().toRevision());
      }
    }
    return ranges.reversed().stream()
        .filter(this::covers)
        .findFirst()
        .orElseThrow(() -> BackupErrors.notCovered(target, ranges));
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

  private BackupCheckpoint checkpointOf(BackupCatalog catalog, BackupCatalog.Range range) {
    return catalog.checkpoints().reversed().stream()
        .filter(checkpoint -> checkpoint.revision() <= range.toRevision())
        .filter(
            checkpoint ->
                target.includes(checkpoint.revision(), checkpoint.createdAt().toEpochMilli()))
        .findFirst()
        .orElseThrow();
  }

  private Instant completeUpTo(BackupCatalog.Range range) {
    return switch (target) {
      case RestoreTarget.Newest _ -> range.toTime();
      case RestoreTarget.AtRevision _ -> Instant.EPOCH; // only up to its last commit
      case RestoreTarget.AtTime at -> Instant.ofEpochMilli(at.timeMs());
    };
  }

  private void download(
      ObjectStore objects, StoreId storeId, BackupManifest manifest, Path database) {
    if (!StoreFormat.isKnown(manifest.formatVersion())) {
      throw StoreErrors.unknownFormat(manifest.formatVersion(), StoreFormat.NEWEST);
    }
    RestoreSource.requireSpace(database, manifest.totalBytes() + keepFreeBytes);
    var _ =
        manifest.files().stream()
            .gather(
                Gatherers.mapConcurrent(
                    DOWNLOADS, file -> download(objects, storeId, file, database)))
            .toList();
  }

  private static Path download(
      ObjectStore objects, StoreId storeId, BackupManifest.File file, Path database) {
    Path path = database.resolve(file.name());
    try (FileChannel channel =
        FileChannel.open(path, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      file.read(objects, storeId, () -> writerFromStart(channel));
      channel.force(true); // now, so that the store is closed only briefly for the swap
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

  /** Returns the revision that the database has afterwards. */
  private long replay(LogReader reader, BackupCheckpoint checkpoint, Path database) {
    Path scratch = database.resolve("replay");
    try {
      Files.createDirectory(scratch);
      long revision;
      try (LogImport copy = new LogImport(engine.open(database), scratch, clock)) {
        SpaceCheck space = new SpaceCheck(database);
        revision = reader.replay(checkpoint, target, space.andThen(copy::apply));
      }
      FileSystemUtils.deleteRecursively(scratch);
      return revision;
    } catch (IOException e) {
      throw cannotWrite(e);
    }
  }

  /** Ends a replay before it fills the disk, on which the store may still be running. */
  private final class SpaceCheck implements Consumer<LogRecord> {
    private static final long STEP_BYTES = 16 << 20;

    /** The steps that a flush and a compaction may write before the next check. */
    private static final int STEPS_AHEAD = 4;

    private final Path database;
    private long uncheckedBytes;

    SpaceCheck(Path database) {
      this.database = database;
    }

    @Override
    public void accept(LogRecord logged) {
      uncheckedBytes += BatchCodec.recordBytes(logged);
      if (uncheckedBytes >= STEP_BYTES) {
        RestoreSource.requireSpace(database, STEPS_AHEAD * uncheckedBytes + keepFreeBytes);
        uncheckedBytes = 0;
      }
    }
  }

  /** Refuses a target whose state is not that of {@code revision}, or may not be. */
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

  private static boolean isBetween(
      LostRevisionTable.Loss loss, BackupCheckpoint checkpoint, long revision) {
    long above = loss.range().above().value();
    return checkpoint.revision() <= above && above < revision;
  }

  private void copyLosses(List<LostRevisionTable.Loss> losses, Path database) {
    if (!losses.isEmpty()) {
      try (StorageService copy = engine.open(database)) {
        losses.forEach(new LostRevisionTable(copy, clock)::copy);
      }
    }
  }
}
