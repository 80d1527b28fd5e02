package io.varve.mvcc.index;

import io.varve.log.codec.Varints;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.StoreErrors;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;

/**
 * A position in a chunk of {@link RunWriter}, and the entry there. The object changes as the chunk
 * is read, so that a search allocates nothing for the entries that it skips. Used by one thread.
 */
public final class IndexEntry {

  private final Run run;
  private final ByteBuffer chunk;

  private byte[] key = {};
  private int keyBytes;
  private long revision;
  private boolean isDelete;

  /** Creates the position before the first entry. */
  IndexEntry(Run run, byte[] chunk) {
    this.run = run;
    this.chunk = ByteBuffer.wrap(chunk);
  }

  /** Moves to the next entry. Returns false at the end, and throws {@code STORAGE_CORRUPTED}. */
  boolean next() {
    if (!chunk.hasRemaining()) {
      return false;
    }
    try {
      int shared = (int) Objects.checkIndex(Varints.get(chunk), keyBytes + 1L);
      int rest = (int) Objects.checkIndex(Varints.get(chunk), chunk.remaining());
      keyBytes = shared + rest;
      key = key.length < keyBytes ? Arrays.copyOf(key, 2 * keyBytes) : key;
      chunk.get(key, shared, rest);
      long distance = Objects.checkIndex(Varints.get(chunk), 2 * run.last());
      revision = run.last() - distance / 2;
      isDelete = distance % 2 == 1;
      return true;
    } catch (BufferUnderflowException | IndexOutOfBoundsException e) {
      throw StoreErrors.corrupted("a row of the change index cannot be read.", e);
    }
  }

  boolean isBefore(KeyRange range) {
    return range.start() != null && compareWith(range.start()) < 0;
  }

  boolean isAfter(KeyRange range) {
    return range.end() != null && compareWith(range.end()) >= 0;
  }

  private int compareWith(Key other) {
    return Arrays.compareUnsigned(key, 0, keyBytes, other.array(), 0, other.length());
  }

  /** Returns a copy of the key. */
  public Key key() {
    return Key.wrap(Arrays.copyOf(key, keyBytes));
  }

  public long revision() {
    return revision;
  }

  public boolean isDelete() {
    return isDelete;
  }
}
