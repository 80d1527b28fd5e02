package io.varve.mvcc.prune;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.mvcc.prune.GarbageCompactor.Range;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.StorageService;

/**
 * Counts the removed rows in a part of the current table. A count that is worth a compaction is
 * stored, so that a restart does not forget it. Thread-safe.
 */
final class CurrentGarbage {

  private final StorageService storage;
  private final MetaRow row;

  @GuardedBy("this")
  private Range range;

  CurrentGarbage(StorageService storage, MetaRow row) {
    this.storage = storage;
    this.row = row;
    this.range = Range.decode(row.get(storage));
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
      row.write(storage, next.encode());
    } else if (range.bytes() >= GarbageCompactor.MIN_BYTES) {
      row.write(storage, null);
    }
    range = next;
  }
}
