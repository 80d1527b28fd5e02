package io.varve.mvcc;

import io.varve.log.LogIdentity;
import io.varve.log.SegmentedCommitLog;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageService;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Detects that the engine has lost synced writes. To the engine, a MANIFEST or a write-ahead log
 * that was cut short looks like the effect of a crash; only the other files of the store show the
 * loss. Changes nothing.
 */
record DatabaseLoss(StorageService storage, MvccSettings settings) {
  /** Implements {@link MvccStore#hasLostWrites}. */
  boolean exists() {
    StoreMeta meta = new StoreMeta(storage);
    StoreId id = meta.storeId();
    if (id == null) {
      return false;
    }
    StoreFormat.require(storage.get(ColumnFamily.META, StoreFormat.key()));
    if (ofMetadata() != null) {
      return true;
    }
    // A node of a cluster makes its log anew, and gets what it lacks from the other nodes.
    if (settings.logs().replication() != null || !meta.log().isMade()) {
      return false;
    }
    try {
      LogIdentity log = new LogIdentity(id, meta.log().id());
      return SegmentedCommitLog.baseOf(settings.logs().directory().open(log))
          > VersionedKeyCodec.flushed(storage);
    } catch (IOException e) {
      throw StoreErrors.io("open the log", String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Describes the loss of rows of {@code meta}, or returns null. A flush syncs its rows there
   * before it moves the flushed revision, and the time index lists the revisions that they cover.
   */
  @Nullable String ofMetadata() {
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
   * Returns the id that a store had before it lost all of its metadata, or null if it has not. Its
   * side file and its log still have the id; with a new one, that log would be ignored.
   */
  @Nullable StoreId formerStoreId() {
    if (new StoreMeta(storage).storeId() != null || settings.logs().replication() != null) {
      return null;
    }
    try {
      for (StoreId id : SyncedFile.storeIds(settings.directory())) {
        if (!settings.logs().directory().open(new LogIdentity(id, 1)).list().isEmpty()) {
          return id;
        }
      }
      return null;
    } catch (IOException e) {
      throw StoreErrors.io("open the log", String.valueOf(e.getMessage()), e);
    }
  }
}
