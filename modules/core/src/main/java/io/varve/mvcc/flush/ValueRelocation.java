package io.varve.mvcc.flush;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.StoreErrors;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.MeteredIterator;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Moves values from the current table to the history in steps, and leaves pointers behind. No
 * reader sees a change. A flush does this first if it deletes more than the disk or the quota could
 * hold twice. Used by one maintenance thread.
 *
 * @param isReplaced the keys whose values are moved
 * @param freeBytes the free space at the first attempt
 */
record ValueRelocation(VersionTables tables, Predicate<Key> isReplaced, long freeBytes) {
  /** No pointer and no renewal is larger. */
  private static final int POINTER_BYTES = 1 + 2 * Long.BYTES;

  private static final int STEPS_PER_FREE_SPACE = 8;
  private static final long MIN_STEP_BYTES = 1 << 20;

  /** Returns by how much a pointer is at least smaller than an encoded version. */
  static int freedBytes(byte[] version) {
    return Math.max(0, version.length - POINTER_BYTES);
  }

  /** Reads the whole current table. Throws {@code STORAGE_IO} if the steps free no space. */
  void run() {
    StorageService storage = tables.storage();

    for (Key from = Key.LOWEST; from != null; ) {
      if (storage.stats().diskFreeBytes() < freeBytes / 2) {
        throw StoreErrors.io(
            "move deleted values to the history",
            "the disk is too full, probably because checkpoints keep the old files. Delete"
                + " checkpoints, or enlarge the volume",
            null);
      }
      from =
          step(
              storage,
              from,
              Math.clamp(
                  freeBytes / STEPS_PER_FREE_SPACE,
                  MIN_STEP_BYTES,
                  MeteredIterator.MAX_STEP_BYTES));
    }
  }

  /** Returns the key at which the next step begins, or null. */
  private @Nullable Key step(StorageService storage, Key from, long maxBytes) {
    Key first = null;
    Key last = from;
    boolean hasMore;
    try (SstIngestion history = storage.ingest(ColumnFamily.VERSIONS);
        SstIngestion current = storage.ingest(ColumnFamily.CURRENT);
        StorageIterator rows = tables.iterateCurrent(new KeyRange(from, null))) {
      for (rows.seekToFirst(); rows.valid() && history.bytes() < maxBytes; rows.next()) {
        byte[] row = rows.key();
        byte[] version = rows.value();
        Key key = VersionedKeyCodec.key(row);
        if (freedBytes(version) > 0 && isReplaced.test(key)) {
          history.put(row, version);
          current.put(
              CurrentRow.key(key),
              CurrentRow.of(VersionedKeyCodec.revision(row), version).toPointer().encode());
          first = first == null ? key : first;
          last = key;
        }
      }
      hasMore = rows.valid();
      history.commit();
      current.commit();
    }
    if (first != null) {
      storage.compact(ColumnFamily.CURRENT, CurrentRow.key(first), CurrentRow.key(last));
    }
    return hasMore ? last.successor() : null;
  }
}
