package io.varve.mvcc.schema;

import io.varve.model.KeyRange;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Presents the rows of {@link ColumnFamily#CURRENT} in the layout of the history. Used by one
 * thread.
 */
final class CurrentIterator implements StorageIterator {
  /*
   * A stored key has revision 0, so it sorts after every version of its user key. A seek for such a
   * version therefore lands on the row, whose real revision decides whether the row counts.
   */

  private final StorageIterator rows;

  /** The value of the current row, once it was read. */
  private byte @Nullable [] stored;

  CurrentIterator(StorageService storage, KeyRange range) {
    rows =
        storage.iterate(
            ColumnFamily.CURRENT,
            CurrentRow.bound(VersionedKeyCodec.lowerBound(range)),
            CurrentRow.bound(VersionedKeyCodec.upperBound(range)));
  }

  private StorageIterator moving() {
    stored = null;
    return rows;
  }

  private byte[] stored() {
    if (stored == null) {
      stored = rows.value();
    }
    return stored;
  }

  @Override
  public void seek(byte[] key) {
    moving().seek(CurrentRow.bound(key));
    if (valid() && Arrays.compareUnsigned(key(), key) < 0) {
      next();
    }
  }

  @Override
  public void seekForPrev(byte[] key) {
    moving()
        .seekForPrev(
            VersionedKeyCodec.hasRevision(key)
                ? CurrentRow.key(VersionedKeyCodec.key(key))
                : CurrentRow.bound(key));
    if (valid() && Arrays.compareUnsigned(key(), key) > 0) {
      prev();
    }
  }

  @Override
  public void seekToFirst() {
    moving().seekToFirst();
  }

  @Override
  public void seekToLast() {
    moving().seekToLast();
  }

  @Override
  public void next() {
    moving().next();
  }

  @Override
  public void prev() {
    moving().prev();
  }

  @Override
  public boolean valid() {
    return rows.valid();
  }

  @Override
  public byte[] key() {
    byte[] row = rows.key();
    byte[] key = Arrays.copyOfRange(row, 1, row.length);
    return ByteBuffer.wrap(key)
        .putLong(key.length - Long.BYTES, ~CurrentRow.revisionIn(stored()))
        .array();
  }

  @Override
  public byte[] value() {
    return value(Integer.MAX_VALUE);
  }

  @Override
  public byte[] value(int most) {
    return Arrays.copyOfRange(
        stored(), CurrentRow.HEADER_BYTES, CurrentRow.HEADER_BYTES + Math.min(most, valueBytes()));
  }

  @Override
  public int valueBytes() {
    return stored().length - CurrentRow.HEADER_BYTES;
  }

  @Override
  public void close() {
    rows.close();
  }
}
