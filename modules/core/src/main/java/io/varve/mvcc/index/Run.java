package io.varve.mvcc.index;

import io.varve.model.StoreErrors;
import io.varve.mvcc.schema.StoreMeta;
import java.nio.ByteBuffer;

/**
 * A part of the change index: the entries of consecutive revisions, sorted by key, and the newest
 * first within a key. Its rows in {@code meta} are <em>chunks</em>:
 *
 * <pre>
 * change/ generation, 8 bytes, last revision of the run, 8, row key of the chunk's last version
 *     | entries, see {@link RunWriter} |
 * </pre>
 *
 * @param last the run has no revision above this one, and the next run has none up to it
 */
record Run(long generation, long last) {

  static final byte[] PREFIX = StoreMeta.ascii("change/");

  private static final int NAME_BYTES = PREFIX.length + 2 * Long.BYTES;

  /** Returns the run that a chunk belongs to. */
  static Run of(byte[] rowKey) {
    if (rowKey.length <= NAME_BYTES) {
      throw StoreErrors.corrupted("a row of the change index has no valid key.", null);
    }
    ByteBuffer fields = ByteBuffer.wrap(rowKey).position(PREFIX.length);
    return new Run(fields.getLong(), fields.getLong());
  }

  /** Returns a row key below all chunks of a generation, and above those of lower numbers. */
  static byte[] startOf(long generation) {
    return StoreMeta.numbered(PREFIX, generation);
  }

  /** Returns a row key above all chunks of this run, and below those of later runs. */
  byte[] end() {
    return new Run(generation, last + 1).rowKey(new byte[0]);
  }

  /**
   * Returns the row key from which a seek finds the chunk with a position of {@link
   * VersionedKeyCodec}.
   */
  byte[] rowKey(byte[] position) {
    return ByteBuffer.allocate(NAME_BYTES + position.length)
        .put(PREFIX)
        .putLong(generation)
        .putLong(last)
        .put(position)
        .array();
  }
}
