package io.varve.migration;

import io.varve.model.LimitErrors;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbStorageService;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A store that any release may have written, as the steps of a migration see it.
 *
 * @param storage takes all reads and writes of rows
 * @param engine the database below {@code storage}, for its retired column family
 * @param isShared tells whether a checkpoint has a hard link to a file of the database
 * @param settings null for a copy of a checkpoint, which has no commit log
 * @param batchBytes roughly the bytes of rows that a step reads between two durable writes
 */
record OlderStore(
    StorageService storage,
    RocksDbStorageService engine,
    Predicate<StorageFile> isShared,
    @Nullable MvccSettings settings,
    InstantSource clock,
    long batchBytes) {

  /** The space that RocksDB may preallocate when it is opened for writing, before any step runs. */
  static final long OPENING_BYTES = 32 << 20;

  /** Returns a row of {@code meta}, or null. */
  byte @Nullable [] row(String name) {
    return storage.get(ColumnFamily.META, new MetaRow(name).key());
  }

  /** Returns a batch that writes a row of {@code meta}. */
  static StorageBatch put(String name, byte[] row) {
    return new StorageBatch().put(ColumnFamily.META, new MetaRow(name).key(), row);
  }

  /** Returns a batch that deletes a row of {@code meta}. */
  static StorageBatch delete(String name) {
    return new StorageBatch().delete(ColumnFamily.META, new MetaRow(name).key());
  }

  /** Whether the engine has yet to create the store, or has lost all rows of {@code meta}. */
  boolean isNew() {
    return row("format") == null && row("store-id") == null;
  }

  /** Throws {@code UNKNOWN_FORMAT} unless this program reads the store. */
  void requireKnownFormat() {
    if (!isNew()) {
      Formats.requireRow(row("format"));
    }
  }

  /** Returns the batch that raises the format; empty if the format is high enough. */
  StorageBatch raiseFormatTo(int format) {
    byte[] row = row("format");
    return row == null || ByteBuffer.wrap(row).getInt() >= format
        ? new StorageBatch()
        : put("format", ByteBuffer.allocate(Integer.BYTES).putInt(format).array());
  }

  /**
   * Throws {@code DISK_FULL} unless the disk has the space that {@code need} computes for this
   * store. The store's quota does not count.
   */
  void requireSpace(ToLongFunction<OlderStore> need) {
    long bytes = need.applyAsLong(this);
    if (bytes == 0 || storage.stats().diskFreeBytes() >= bytes) {
      return;
    }
    long alone =
        need.applyAsLong(new OlderStore(storage, engine, _ -> false, settings, clock, batchBytes));
    throw LimitErrors.full(
        "The disk lacks the space for the upgrade of the store.",
        "The upgrade of the store needs %s bytes of free disk space%s."
            .formatted(
                bytes + OPENING_BYTES,
                alone < bytes
                    ? ", or " + (alone + OPENING_BYTES) + " once all checkpoints are deleted"
                    : ""),
        " Free space, or enlarge the volume. Varve 0.5.0 can still open the store.",
        Map.of());
  }
}
