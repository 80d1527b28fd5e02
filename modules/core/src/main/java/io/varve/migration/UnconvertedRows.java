package io.varve.migration;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.StorageIterator;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The rows that the current table would have for keys that have all their versions in the history:
 * the newest flushed version of each key, unless that version is a tombstone. Closes the iterator
 * that it wraps. Used by one thread.
 */
final class UnconvertedRows implements StorageIterator {
  /** Versions to skip one by one before a seek is cheaper. */
  private static final int STEPS_BEFORE_SEEK = 8;

  private final StorageIterator history;

  /** A flush that did not finish may have left versions above this revision. */
  private final long flushed;

  /** The row that {@link #history} is on, or null past either end. */
  private byte @Nullable [] row;

  /** Wraps an iterator over all versions of a range of keys. */
  UnconvertedRows(StorageIterator history, long flushed) {
    this.history = history;
    this.flushed = flushed;
  }

  /** Translates a position in the current table to the history; null lies after all keys. */
  static byte @Nullable [] inHistory(byte[] position) {
    int order = Byte.compareUnsigned(position[0], CurrentRow.PREFIX);
    if (order != 0) {
      return order < 0 ? VersionedKeyCodec.FIRST_VERSION : null;
    }
    byte[] rest = Arrays.copyOfRange(position, 1, position.length);
    return VersionedKeyCodec.hasRevision(rest) ? VersionedKeyCodec.prefix(rest) : rest;
  }

  @Override
  public void seek(byte[] key) {
    byte[] position = inHistory(key);
    row = null;
    if (position != null) {
      history.seek(position);
      settleForward();
    }
  }

  @Override
  public void seekForPrev(byte[] key) {
    seek(key);
    if (!valid()) {
      seekToLast();
    } else if (!Arrays.equals(key(), key)) {
      prev();
    }
  }

  @Override
  public void seekToFirst() {
    history.seekToFirst();
    settleForward();
  }

  @Override
  public void seekToLast() {
    history.seekToLast();
    settleBackward();
  }

  @Override
  public void next() {
    skipVersionsOf(row());
    settleForward();
  }

  @Override
  public void prev() {
    history.seekForPrev(VersionedKeyCodec.prefix(row()));
    settleBackward();
  }

  /** Moves up from the newest version of a key to the first version that counts. */
  private void settleForward() {
    for (load(); row != null; load()) {
      if (VersionedKeyCodec.revision(row) > flushed) {
        history.next();
      } else if (isTombstone()) {
        skipVersionsOf(row);
      } else {
        return;
      }
    }
  }

  /** Moves down from any version of a key to the first version that counts. */
  private void settleBackward() {
    for (load(); row != null; load()) {
      byte[] prefix = VersionedKeyCodec.prefix(row);
      history.seek(VersionedKeyCodec.encode(userKey(), flushed));
      load();
      if (row != null && VersionedKeyCodec.belongsTo(row, prefix) && !isTombstone()) {
        return;
      }
      history.seekForPrev(prefix);
    }
  }

  private void skipVersionsOf(byte[] version) {
    for (int step = 0; step < STEPS_BEFORE_SEEK; step++) {
      history.next();
      if (!history.valid() || !VersionedKeyCodec.areOfOneKey(history.key(), version)) {
        return;
      }
    }
    history.seek(VersionedKeyCodec.upperBound(VersionedKeyCodec.key(version)));
  }

  private void load() {
    row = history.valid() ? history.key() : null;
  }

  private boolean isTombstone() {
    return VersionValueCodec.isTombstone(history.value(VersionValueCodec.HEAD_BYTES));
  }

  private byte[] row() {
    if (row == null) {
      throw new IllegalStateException("The cursor is not on a key.");
    }
    return row;
  }

  Key userKey() {
    return VersionedKeyCodec.key(row());
  }

  @Override
  public boolean valid() {
    return row != null;
  }

  @Override
  public byte[] key() {
    return CurrentRow.key(userKey());
  }

  @Override
  public byte[] value() {
    return CurrentRow.of(VersionedKeyCodec.revision(row()), history.value()).encode();
  }

  @Override
  public byte[] value(int most) {
    byte[] value = value();
    return Arrays.copyOf(value, Math.min(most, value.length));
  }

  @Override
  public int valueBytes() {
    return value().length;
  }

  @Override
  public void close() {
    history.close();
  }
}
