package io.varve.mvcc.read;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.Value;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.StorageIterator;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The flushed keys of a range that have a version at a snapshot, tombstones included, in order.
 * Does not own the iterator. Used by one thread.
 */
public final class FlushedCursor {
  /** Rows to skip one by one before a seek is cheaper. */
  private static final int STEPS_BEFORE_SEEK = 8;

  /** In a run of keys with many versions, stepping is tried again after this many keys. */
  private static final int KEYS_BEFORE_RETRY = 16;

  private final StorageIterator rows;
  private final long snapshot;
  private final boolean reverse;
  private final boolean keysOnly;
  private final byte[] from;
  private final byte @Nullable [] to;

  /** The row that the iterator is on during an ascending scan; null after the last row. */
  private byte @Nullable [] row;

  /** The number of consecutive keys whose remaining versions were skipped with a seek. */
  private int seeksInARow;

  private @Nullable Key key;
  private long revision;
  private @Nullable Value value;

  public FlushedCursor(StorageIterator rows, KeyRange range, long snapshot, ScanOptions options) {
    this.rows = rows;
    this.snapshot = snapshot;
    this.reverse = options.reverse();
    this.keysOnly = options.keysOnly();
    this.from = VersionedKeyCodec.lowerBound(range);
    this.to = VersionedKeyCodec.upperBound(range);
    if (!reverse) {
      rows.seek(from);
      load();
    } else if (to == null) {
      rows.seekToLast();
    } else {
      seekBelow(to);
    }
    next();
  }

  /** The key the cursor is on, or null past the end. */
  public @Nullable Key key() {
    return key;
  }

  public long revision() {
    return revision;
  }

  /** The value, empty where only keys are wanted, or null for a tombstone. */
  public @Nullable Value value() {
    return value;
  }

  public void next() {
    key = null;
    value = null;
    if (reverse) {
      previousKey();
    } else {
      nextKey();
    }
  }

  private void nextKey() {
    while (row != null && (to == null || Arrays.compareUnsigned(row, to) < 0)) {
      byte[] at = row;
      if (VersionedKeyCodec.revision(at) > snapshot) {
        skipTo(VersionedKeyCodec.encode(VersionedKeyCodec.key(at), snapshot));
      } else {
        take(at);
        skipVersionsOf(at);
        return;
      }
    }
  }

  /** Reads the key of the current row. The key is copied out of the engine only once. */
  private void load() {
    row = rows.valid() ? rows.key() : null;
  }

  /** Moves up to the first row at or above {@code target}. */
  private void skipTo(byte[] target) {
    for (int step = 0; step < STEPS_BEFORE_SEEK; step++) {
      rows.next();
      load();
      if (row == null || Arrays.compareUnsigned(row, target) >= 0) {
        return;
      }
    }
    rows.seek(target);
    load();
  }

  /**
   * Moves up to the first row that belongs to a different key than {@code taken}. Neighboring keys
   * tend to have similar histories, so after two keys have needed a seek, the cursor tries only a
   * single step before it seeks for the next keys.
   */
  private void skipVersionsOf(byte[] taken) {
    int steps = seeksInARow % KEYS_BEFORE_RETRY < 2 ? STEPS_BEFORE_SEEK : 1;
    for (int step = 0; step < steps; step++) {
      rows.next();
      load();
      if (row == null || !VersionedKeyCodec.areOfOneKey(row, taken)) {
        seeksInARow = 0;
        return;
      }
    }
    seeksInARow++;
    rows.seek(VersionedKeyCodec.upperBound(VersionedKeyCodec.key(taken)));
    load();
  }

  /**
   * Moves down to the next key. In this direction the rows of a key come oldest first, so the
   * version to take is the last row that the snapshot can see.
   */
  private void previousKey() {
    while (inRange()) {
      byte[] prefix = VersionedKeyCodec.prefix(rows.key());
      int steps = 0;
      while (inRange() && VersionedKeyCodec.belongsTo(rows.key(), prefix)) {
        byte[] at = rows.key();
        if (VersionedKeyCodec.revision(at) > snapshot) {
          seekBelow(prefix);
          break;
        }
        if (++steps > STEPS_BEFORE_SEEK) {
          rows.seek(VersionedKeyCodec.encode(VersionedKeyCodec.key(at), snapshot));
          take(rows.key());
          rows.prev(); // enough unless the key has versions above the snapshot
          if (rows.valid() && VersionedKeyCodec.belongsTo(rows.key(), prefix)) {
            seekBelow(prefix);
          }
          break;
        }
        take(at);
        rows.prev();
      }
      if (key != null) {
        return;
      }
    }
  }

  private void seekBelow(byte[] bound) {
    rows.seekForPrev(bound);
    if (rows.valid() && Arrays.equals(rows.key(), bound)) {
      rows.prev();
    }
  }

  private boolean inRange() {
    return rows.valid() && Arrays.compareUnsigned(rows.key(), from) >= 0;
  }

  private void take(byte[] taken) {
    key = VersionedKeyCodec.key(taken);
    revision = VersionedKeyCodec.revision(taken);
    value = keysOnly ? expiryOnly(rows) : VersionValueCodec.decode(rows.value());
  }

  static @Nullable Value expiryOnly(StorageIterator rows) {
    byte[] head = rows.value(VersionValueCodec.HEAD_BYTES);
    if (!VersionValueCodec.hasExpiry(head)) {
      return VersionValueCodec.decodeHead(head);
    }
    Value cut = VersionValueCodec.decode(rows.value(VersionValueCodec.EXPIRY_HEAD_BYTES));
    return cut == null ? null : cut.expiryOnly();
  }
}
