package io.varve.mvcc.prune;

import io.varve.model.KeyRange;
import io.varve.mvcc.schema.VersionTables;
import io.varve.storage.MeteredIterator;
import io.varve.storage.StorageService;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the versions that only moves forward. Because seeks are expensive, the cursor seeks
 * only if it has not reached the wanted row yet. Used by one thread.
 *
 * <p>An open cursor prevents the deletion of every file that compactions replace meanwhile. A long
 * history takes seconds to read, and if the prune is meant to free disk space, these files could
 * fill the disk. The cursor is therefore reopened periodically, which is safe because only this
 * thread removes flushed versions.
 */
final class ForwardCursor implements AutoCloseable {
  /** Bytes of rows after which the cursor is opened again. */
  static final long MAX_BYTES = 1 << 20;

  private final StorageService storage;
  private final KeyRange range;
  private MeteredIterator rows;
  private byte @Nullable [] row;
  private boolean isPastEnd;

  /** Bytes of the rows that the earlier cursors have visited. */
  private long earlierBytes;

  private long earlierKeyBytes;

  ForwardCursor(StorageService storage, KeyRange range) {
    this.range = range;
    this.storage = storage;
    this.rows = open();
  }

  /**
   * Returns the first row at or above {@code bound}, or null. Bounds must rise from call to call.
   */
  byte @Nullable [] firstAtOrAbove(byte[] bound) {
    if (!isPastEnd && (row == null || Arrays.compareUnsigned(row, bound) < 0)) {
      reopenIfDue();
      rows.seek(bound);
      load();
    }
    return row;
  }

  byte @Nullable [] next() {
    byte[] at = row;
    if (at != null && reopenIfDue()) {
      rows.seek(at);
    }
    rows.next();
    load();
    return row;
  }

  /** Returns whether the cursor has visited as many bytes as a step may. */
  boolean isStepFull() {
    return earlierBytes + rows.visitedBytes() >= MeteredIterator.MAX_STEP_BYTES
        || earlierKeyBytes + rows.keyBytes() >= MeteredIterator.MAX_HELD_BYTES;
  }

  private boolean reopenIfDue() {
    if (rows.visitedBytes() < MAX_BYTES) {
      return false;
    }
    earlierBytes += rows.visitedBytes();
    earlierKeyBytes += rows.keyBytes();
    rows.close();
    rows = open();
    return true;
  }

  private MeteredIterator open() {
    return new MeteredIterator(VersionTables.union(storage, range));
  }

  private void load() {
    isPastEnd = !rows.valid();
    row = isPastEnd ? null : rows.key();
  }

  /** Returns at most {@code maxBytes} of the value of the current row. */
  byte[] value(int maxBytes) {
    return maxBytes == Integer.MAX_VALUE ? rows.value() : rows.value(maxBytes);
  }

  @Override
  public void close() {
    rows.close();
  }
}
