package io.varve.storage;

import io.varve.model.capacity.HeapShare;

/**
 * An iterator that adds up the sizes of the values that it moves to, and of the keys that it
 * returns. This total, and not the number of rows, determines how long a pass takes, because the
 * engine reads each value from the disk with its key, whether or not the caller asks for the value.
 * The keys have a lower limit of their own, because a caller may collect them. Closes the iterator
 * that it wraps. Used by one thread.
 */
public final class MeteredIterator implements StorageIterator {
  /** Bytes of rows after which maintenance ends a step, so that a flush can run. */
  public static final long MAX_STEP_BYTES = 32 << 20;

  /**
   * Bytes that a step of maintenance may hold, as keys or as a batch to write. A batch is copied
   * once in the heap, and twice into native memory.
   */
  public static final long MAX_HELD_BYTES = HeapShare.of(32, 16 << 20);

  private final StorageIterator rows;
  private long visitedBytes;
  private long keyBytes;
  private boolean isKeyCounted;

  /** Wraps an iterator that was not moved yet. */
  public MeteredIterator(StorageIterator rows) {
    this.rows = rows;
  }

  /** Returns the bytes of the values that the iterator has been on, and of the keys it returned. */
  public long visitedBytes() {
    return visitedBytes;
  }

  /** Returns the bytes of the keys that the iterator has returned. */
  public long keyBytes() {
    return keyBytes;
  }

  /** Returns whether {@link #MAX_STEP_BYTES} were visited, or {@link #MAX_HELD_BYTES} of keys. */
  public boolean isStepFull() {
    return visitedBytes >= MAX_STEP_BYTES || keyBytes >= MAX_HELD_BYTES;
  }

  private void count() {
    visitedBytes += rows.valid() ? rows.valueBytes() : 0;
    isKeyCounted = false;
  }

  @Override
  public void seek(byte[] key) {
    rows.seek(key);
    count();
  }

  @Override
  public void seekForPrev(byte[] key) {
    rows.seekForPrev(key);
    count();
  }

  @Override
  public void seekToFirst() {
    rows.seekToFirst();
    count();
  }

  @Override
  public void seekToLast() {
    rows.seekToLast();
    count();
  }

  @Override
  public void next() {
    rows.next();
    count();
  }

  @Override
  public void prev() {
    rows.prev();
    count();
  }

  @Override
  public boolean valid() {
    return rows.valid();
  }

  @Override
  public byte[] key() {
    byte[] key = rows.key();
    if (!isKeyCounted) {
      visitedBytes += key.length;
      keyBytes += key.length;
      isKeyCounted = true;
    }
    return key;
  }

  @Override
  public byte[] value() {
    return rows.value();
  }

  @Override
  public byte[] value(int most) {
    return rows.value(most);
  }

  @Override
  public int valueBytes() {
    return rows.valueBytes();
  }

  @Override
  public void close() {
    rows.close();
  }
}
