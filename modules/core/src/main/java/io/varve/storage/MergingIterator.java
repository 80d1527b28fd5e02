package io.varve.storage;

import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The union of two iterators. Of a row that both have, it shows the value of the preferred
 * iterator. Closes both. Used by one thread.
 */
public final class MergingIterator implements StorageIterator {
  private final Source preferred;
  private final Source other;

  /** The source of the current row; null if there is no such row. */
  private @Nullable Source at;

  private boolean isForward;

  /** An iterator, with a copy of the key that it is on. */
  private static final class Source {
    final StorageIterator rows;
    byte @Nullable [] key;

    Source(StorageIterator rows) {
      this.rows = rows;
    }

    void move(Consumer<StorageIterator> movement) {
      movement.accept(rows);
      key = rows.valid() ? rows.key() : null;
    }
  }

  /** Merges two iterators that were not moved yet. */
  public MergingIterator(StorageIterator preferred, StorageIterator other) {
    this.preferred = new Source(preferred);
    this.other = new Source(other);
  }

  @Override
  public void seek(byte[] key) {
    // A source that is already past the key would walk over the same removed rows again.
    boolean isAhead = isForward && at != null && Arrays.compareUnsigned(at.key, key) <= 0;
    move(
        true,
        own -> !isAhead || (own.key != null && Arrays.compareUnsigned(own.key, key) < 0),
        rows -> rows.seek(key));
  }

  @Override
  public void seekForPrev(byte[] key) {
    boolean isAhead = !isForward && at != null && Arrays.compareUnsigned(at.key, key) >= 0;
    move(
        false,
        own -> !isAhead || (own.key != null && Arrays.compareUnsigned(own.key, key) > 0),
        rows -> rows.seekForPrev(key));
  }

  @Override
  public void seekToFirst() {
    move(true, _ -> true, StorageIterator::seekToFirst);
  }

  @Override
  public void seekToLast() {
    move(false, _ -> true, StorageIterator::seekToLast);
  }

  @Override
  public void next() {
    byte[] left = currentKey();
    if (!isForward) {
      seek(left);
    }
    move(true, own -> Arrays.equals(own.key, left), StorageIterator::next);
  }

  @Override
  public void prev() {
    byte[] left = currentKey();
    if (isForward) {
      seekForPrev(left);
    }
    move(false, own -> Arrays.equals(own.key, left), StorageIterator::prev);
  }

  private void move(boolean forward, Predicate<Source> moves, Consumer<StorageIterator> movement) {
    if (moves.test(preferred)) {
      preferred.move(movement);
    }
    if (moves.test(other)) {
      other.move(movement);
    }
    isForward = forward;
    if (preferred.key == null) {
      at = other.key == null ? null : other;
    } else if (other.key == null) {
      at = preferred;
    } else {
      int order = Arrays.compareUnsigned(other.key, preferred.key);
      at = (forward ? order < 0 : order > 0) ? other : preferred;
    }
  }

  private Source source() {
    if (at == null) {
      throw new IllegalStateException("The cursor is not on a key.");
    }
    return at;
  }

  private byte[] currentKey() {
    return Objects.requireNonNull(source().key);
  }

  @Override
  public boolean valid() {
    return at != null;
  }

  @Override
  public byte[] key() {
    return currentKey().clone();
  }

  @Override
  public byte[] value() {
    return source().rows.value();
  }

  @Override
  public byte[] value(int most) {
    return source().rows.value(most);
  }

  @Override
  public int valueBytes() {
    return source().rows.valueBytes();
  }

  @Override
  public void close() {
    try {
      preferred.rows.close();
    } finally {
      other.rows.close();
    }
  }
}
