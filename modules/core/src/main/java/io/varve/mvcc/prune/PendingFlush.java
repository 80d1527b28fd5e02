package io.varve.mvcc.prune;

import io.varve.mvcc.table.MetaRow;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;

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
  private static final MetaRow FLUSHES = new MetaRow("prune/");
  private static final int HEAD_BYTES = 2 * Long.BYTES;

  /** Returns the key of a row. */
  static byte[] key(long rangeId, long last, long sequence) {
    return FLUSHES.key(rangeId, last, sequence);
  }

  /** Opens a cursor over all flushes: by range, and then oldest first. */
  static StorageIterator iterate(StorageService storage) {
    return FLUSHES.iterate(storage);
  }

  /** Returns the flush at the position of {@code rows}. */
  static PendingFlush at(StorageIterator rows) {
    ByteBuffer key = FLUSHES.suffix(rows.key(), 3 * Long.BYTES);
    ByteBuffer head = FLUSHES.fields(rows.value(HEAD_BYTES), HEAD_BYTES);
    return new PendingFlush(
        key.getLong(), head.getLong(), key.getLong(), key.getLong(), head.getLong());
  }

  void put(StorageBatch rows) {
    FLUSHES.put(rows, key(rangeId, last, sequence), MetaRow.longs(first, bytes));
  }

  void delete(StorageBatch rows) {
    FLUSHES.delete(rows, key(rangeId, last, sequence));
  }
}
