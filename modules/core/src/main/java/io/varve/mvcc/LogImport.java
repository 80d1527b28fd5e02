package io.varve.mvcc;

import io.varve.log.DiscardingCommitLog;
import io.varve.log.LogRecord;
import io.varve.log.LogReplication;
import io.varve.memtable.MemTableLimits;
import io.varve.model.StoreId;
import io.varve.mvcc.recovery.CommitLogOptions;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;

/**
 * Applies records from a backup to the copy of a checkpoint, the way a follower applies those of
 * its leader: it writes no record of its own, and expires and prunes nothing by the clock. Used by
 * one thread.
 */
public final class LogImport implements AutoCloseable {
  /** Small, because the store that is to be replaced may run in the same heap. */
  private static final MemTableLimits LIMITS = new MemTableLimits(16 << 20, 1_000_000, 32 << 20);

  private static final long CACHE_BYTES = 1 << 20;
  private static final long SEGMENT_BYTES = 64 << 10;

  private final MvccStore store;
  private final Replica replica;

  /**
   * Opens {@code copy}, which is closed with this object, or if this throws.
   *
   * @param scratch a directory for files that are of no use afterwards
   */
  public LogImport(StorageService copy, Path scratch, InstantSource clock) {
    MvccSettings defaults = MvccSettings.defaults(scratch);
    var logs = new CommitLogOptions(defaults.logs().directory(), SEGMENT_BYTES);
    MvccSettings settings =
        new MvccSettings(
                scratch,
                defaults.durability(),
                LIMITS,
                CACHE_BYTES,
                defaults.retention(),
                defaults.log(),
                false,
                defaults.revisionBlock())
            .with(logs.with((LogReplication) DiscardingCommitLog::new));
    // The id is that of a new store, which a copy is not.
    store = MvccStoreFactory.open(copy, settings, clock, StoreId.of(0), MvccListener.NONE);
    replica = store.replica();
  }

  /** Applies the record that follows the last one. */
  public void apply(LogRecord logged) {
    replica.apply(List.of(logged));
  }

  /**
   * Removes the versions that erasures among the records name, so that the restored store never
   * serves them.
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
