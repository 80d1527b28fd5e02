package io.varve.mvcc.recovery;

import static java.util.Objects.requireNonNull;

import io.varve.log.LogIdentity;
import io.varve.log.LogReplication;
import io.varve.log.segment.SegmentedCommitLog;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.StorageService;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the engine has lost synced writes. To the engine, a MANIFEST or a write-ahead log
 * that was cut short looks like the effect of a crash; only the other files of the store show the
 * loss. Changes nothing.
 */
public record LostWriteDetector(StorageService storage, CommitLogOptions logs, Path directory) {
  /** Whether the engine has lost synced writes that the log does not replay. */
  public boolean hasLoss() {
    return new StoreMeta(storage).storeId() != null
        && (ofMetadata(storage) != null || ofVersions() != null);
  }

  /** Throws {@code STORAGE_CORRUPTED} if there is a loss. */
  public void requireNoLoss() {
    String metadata = ofMetadata(storage);
    String loss = metadata == null ? ofVersions() : metadata;
    if (loss != null) {
      throw StoreErrors.corrupted(loss, null);
    }
  }

  /** Describes the loss of flushed versions that no log can replay, or returns null. */
  private @Nullable String ofVersions() {
    StoreMeta meta = new StoreMeta(storage);
    long flushed = VersionedKeyCodec.flushed(storage);
    LogReplication cluster = logs.replication();
    byte[] position = meta.position();
    if (cluster != null && (position == null || cluster.revisionAt(position) <= flushed)) {
      return null; // the Raft log has all that follows
    }
    long base = meta.log().isCreated() ? baseOfLog(meta) : 0;
    return base > flushed ? beginsAfterFlushed(base) : null;
  }

  private long baseOfLog(StoreMeta meta) {
    try {
      LogIdentity log = new LogIdentity(requireNonNull(meta.storeId()), meta.log().id());
      return SegmentedCommitLog.baseOf(logs.directory().open(log));
    } catch (IOException e) {
      throw StoreErrors.io("open the log", String.valueOf(e.getMessage()), e);
    }
  }

  /** Describes a log whose records follow revision {@code base}, which is not flushed. */
  static String beginsAfterFlushed(long base) {
    return ("The log begins after revision %s, and the store ends before it: RocksDB's MANIFEST"
            + " (db/MANIFEST-*) has lost its end, or the oldest segment of the log is damaged or"
            + " missing.")
        .formatted(base);
  }

  /**
   * Describes the loss of rows of {@code meta}, or returns null. A flush syncs its rows there
   * before it moves the flushed revision, and the time index lists the revisions that they cover.
   */
  static @Nullable String ofMetadata(StorageService storage) {
    long covered = new TimeIndex(storage).lastRevision();
    long flushed = VersionedKeyCodec.flushed(storage);
    return covered >= flushed
        ? null
        : ("RocksDB's write-ahead log (db/*.log) is damaged at its end or missing. The keys of"
                + " revisions %s to %s are intact, but their commit times, holds and idempotency"
                + " records are lost.")
            .formatted(covered + 1, flushed);
  }

  /**
   * Returns the id that a store had before it lost all of its metadata, or null if the store has
   * not lost its metadata. The file SYNCED and the log still have the old id. If the store got a
   * new id, that log would be ignored.
   */
  public @Nullable StoreId formerStoreId() {
    if (new StoreMeta(storage).storeId() != null || logs.replication() != null) {
      return null;
    }
    try {
      for (StoreId id : SyncedRevisionFile.storeIds(directory)) {
        if (!logs.directory().open(new LogIdentity(id, 1)).list().isEmpty()) {
          return id;
        }
      }
      return null;
    } catch (IOException e) {
      throw StoreErrors.io("open the log", String.valueOf(e.getMessage()), e);
    }
  }
}
