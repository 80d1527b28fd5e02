package io.varve.mvcc;

import io.varve.log.DiscardingCommitLog;
import io.varve.log.LogRecord;
import io.varve.log.LogReplication;
import io.varve.memtable.MemTableLimits;
import io.varve.model.StoreId;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;

/**
 * Applies records from a backup to the copy of a checkpoint, in the way that a follower applies the
 * records of its leader. The import writes no record of its own, and neither expires nor prunes
 * anything based on the clock. Used by one thread.
 */
public final class LogImport implements AutoCloseable {
  /**
   * The memtable limits, which are small because the store that is to be replaced may run in the
   * same heap.
   */
  private static final MemTableLimits LIMITS = new MemTableLimits(16 << 20, 1_000_000, 32 << 20);

  private static final long CACHE_BYTES = 1 << 20;
  private static final long SEGMENT_BYTES = 64 << 10;

  private final MvccStore store;
  private final Replica replica;

  /**
   * Opens {@code copy}. The copy is closed when this object is closed, or if this constructor
   * throws.
   *
   * @param scratch a directory for files that are of no use afterwards
   */
  public LogImport(StorageService copy, Path scratch, InstantSource clock) {
    MvccSettings defaults = MvccSettings.defaults(scratch);
    var logs = new CommitLogOptions(defaults.logs().directory(), SEGMENT_BYTES);
    MvccSettings settings =
        defaults
            .with(LIMITS)
            .withCacheMaxBytes(CACHE_BYTES)
            .with(logs.with((LogReplication) DiscardingCommitLog::new));
    // The id is that of a new store, which a copy is not.
    store = MvccStoreFactory.open(copy, settings, clock, StoreId.of(0), MvccListener.NONE);
    replica = store.replica();
  }

  /** Applies the record that follows the last applied record. */
  public void apply(LogRecord logged) {
    store.raiseFormat(StoreFormat.NEWEST); // the record may be newer than the copy
    replica.apply(List.of(logged));
  }

  MvccStore store() {
    return store;
  }

  /**
   * Removes the versions that the imported erasure records cover, so that the restored store never
   * serves these versions.
   */
  public void removeErasedVersions() {
    store.eraser().removePendingVersions();
  }

  /** Flushes all records, and closes the copy. */
  @Override
  public void close() {
    store.close();
  }
}
