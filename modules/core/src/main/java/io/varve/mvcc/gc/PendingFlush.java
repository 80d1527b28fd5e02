package io.varve.mvcc.gc;

import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.StorageIterator;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A flush whose writes to one range of the policy prune has yet to evaluate. The change index has
 * their keys.
 *
 * <pre>
 * prune/ id of the range, 8 bytes, last revision, 8, sequence number, 8
 *     | first revision, 8 bytes | bytes, 8 | ignored, to the end |
 * </pre>
 *
 * @param first the first revision of the flush
 * @param last its last commit
 * @param sequence tells the rows of one flush apart; a new row has 0
 * @param bytes estimated bytes of the history that these writes have caused
 */
record PendingFlush(long rangeId, long first, long last, long sequence, long bytes) {
  static final byte[] PREFIX = StoreMeta.ascii("prune/");
  private static final int HEAD_BYTES = 2 * Long.BYTES;

  /** Returns the key of a row. */
  static byte[] key(long rangeId, long last, long sequence) {
    byte[] fields = StoreMeta.longs(rangeId, last, sequence);
    return ByteBuffer.allocate(PREFIX.length + fields.length).put(PREFIX).put(fields).array();
  }

  byte[] key() {
    return key(rangeId, last, sequence);
  }

  /** Returns the flush at the position of {@code rows}, or null if that row is of another kind. */
  static @Nullable PendingFlush at(StorageIterator rows) {
    if (!StoreMeta.hasPrefix(rows, PREFIX)) {
      return null;
    }
    ByteBuffer key =
        StoreMeta.fields("prune", rows.key(), PREFIX.length + 3 * Long.BYTES)
            .position(PREFIX.length);
    ByteBuffer head = StoreMeta.fields("prune", rows.value(HEAD_BYTES), HEAD_BYTES);
    return new PendingFlush(
        key.getLong(), head.getLong(), key.getLong(), key.getLong(), head.getLong());
  }

  byte[] value() {
    return StoreMeta.longs(first, bytes);
  }
}
