package io.varve.mvcc.gc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.mvcc.gc.GarbageCompactor.Range;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;

/**
 * Counts the removed rows in a part of the current table. A count that is worth a compaction is
 * stored, so that a restart does not forget it. Thread-safe.
 */
final class CurrentGarbage {

  private final StorageService storage;
  private final byte[] key;

  @GuardedBy("this")
  private Range range;

  CurrentGarbage(StorageService storage, String rowName) {
    this.storage = storage;
    this.key = StoreMeta.ascii(rowName);
    byte[] stored = storage.get(ColumnFamily.META, key);
    this.range = stored == null ? Range.NONE : Range.decode(stored);
  }

  synchronized Range range() {
    return range;
  }

  synchronized void add(Range more) {
    if (more.bytes() > 0) {
      set(range.plus(more));
    }
  }

  /** Forgets the garbage that a compaction has removed. */
  synchronized void subtract(Range compacted) {
    set(new Range(range.bytes() - compacted.bytes(), range.first(), range.last()));
  }

  @GuardedBy("this")
  private void set(Range next) {
    if (next.bytes() >= GarbageCompactor.MIN_BYTES) {
      storage.write(new StorageBatch().put(ColumnFamily.META, key, next.encode()));
    } else if (range.bytes() >= GarbageCompactor.MIN_BYTES) {
      storage.write(new StorageBatch().delete(ColumnFamily.META, key));
    }
    range = next;
  }
}
