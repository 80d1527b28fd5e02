package io.varve.mvcc.gc;

import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the versions that only moves up. It seeks only if it is not at the row yet, since
 * seeks are expensive. Used by one thread.
 *
 * <p>An open cursor keeps every file that compactions replace meanwhile. A long history takes
 * seconds to read, and where prune is to free disk space, these files could fill the disk. So the
 * cursor is opened again now and then; only this thread removes flushed versions.
 */
final class ForwardCursor implements AutoCloseable {
  /** Bytes of values after which the cursor is opened again. */
  static final long MAX_BYTES = 1 << 20;

  private final StorageService storage;
  private StorageIterator rows;
  private byte @Nullable [] row;
  private boolean isPastEnd;
  private long readBytes;

  ForwardCursor(StorageService storage) {
    this.storage = storage;
    this.rows = storage.iterate(ColumnFamily.VERSIONS);
  }

  /**
   * Returns the first row at or above {@code bound}, or null. Bounds must rise from call to call.
   */
  byte @Nullable [] firstAtOrAbove(byte[] bound) {
    if (!isPastEnd && (row == null || Arrays.compareUnsigned(row, bound) < 0)) {
      rows.seek(bound);
      load();
    }
    return row;
  }

  byte @Nullable [] next() {
    byte[] at = row;
    if (at != null && readBytes >= MAX_BYTES) {
      rows.close();
      rows = storage.iterate(ColumnFamily.VERSIONS);
      rows.seek(at);
      readBytes = 0;
    }
    rows.next();
    load();
    return row;
  }

  private void load() {
    isPastEnd = !rows.valid();
    row = isPastEnd ? null : rows.key();
  }

  /** Returns at most {@code maxBytes} of the value of the current row. */
  byte[] value(int maxBytes) {
    byte[] value = maxBytes == Integer.MAX_VALUE ? rows.value() : rows.value(maxBytes);
    readBytes += value.length;
    return value;
  }

  @Override
  public void close() {
    rows.close();
  }
}
