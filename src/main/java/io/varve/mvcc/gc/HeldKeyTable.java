package io.varve.mvcc.gc;

import io.varve.model.Key;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * The keys of which a version stays only for a snapshot, so that prune finds them when that has
 * ended. Thread-safe: it keeps no state of its own. The rows in {@code meta}:
 *
 * <pre>
 * prune-held/ revision of the snapshot, 8 bytes, key | cutoff that lets the version go, 8 bytes |
 * </pre>
 */
record HeldKeyTable(StorageService storage) {
  private static final byte[] PREFIX = StoreMeta.ascii("prune-held/");
  private static final int KEY_AT = PREFIX.length + Long.BYTES;

  /** A key that is to be evaluated again once {@code snapshot} is no longer in use. */
  record HeldKey(long snapshot, Key key, long cutoff) {
    private byte[] row() {
      byte[] head = StoreMeta.numbered(PREFIX, snapshot);
      return ByteBuffer.allocate(KEY_AT + key.length()).put(head).put(key.array()).array();
    }
  }

  /** Adds to {@code rows} the removal of some keys, and then other keys. */
  static StorageBatch replace(StorageBatch rows, List<HeldKey> done, List<HeldKey> held) {
    done.forEach(one -> rows.delete(ColumnFamily.META, one.row()));
    held.forEach(one -> rows.put(ColumnFamily.META, one.row(), StoreMeta.longs(one.cutoff)));
    return rows;
  }

  /**
   * The keys of one step.
   *
   * @param isFull whether the step may have left some keys
   */
  record Page(List<HeldKey> keys, boolean isFull) {}

  /** Returns the first wanted keys of snapshots that are not among the sorted ones. */
  Page released(long[] inUse, Predicate<HeldKey> wanted) {
    List<HeldKey> found = new ArrayList<>();
    long keyBytes = 0;
    try (StorageIterator rows = storage.iterate(ColumnFamily.META)) {
      rows.seek(PREFIX);
      while (StoreMeta.hasPrefix(rows, PREFIX)) {
        if (PrunePlan.fillsStep(found.size(), keyBytes)) {
          return new Page(found, true);
        }
        byte[] row = rows.key();
        long snapshot = ByteBuffer.wrap(row).getLong(PREFIX.length);
        if (Arrays.binarySearch(inUse, snapshot) >= 0) {
          rows.seek(StoreMeta.numbered(PREFIX, snapshot + 1));
          continue;
        }
        long cutoff = StoreMeta.fields("prune-held", rows.value(), Long.BYTES).getLong();
        HeldKey one =
            new HeldKey(snapshot, Key.wrap(Arrays.copyOfRange(row, KEY_AT, row.length)), cutoff);
        if (wanted.test(one)) {
          found.add(one);
          keyBytes += one.key.length();
        }
        rows.next();
      }
    }
    return new Page(found, false);
  }
}
