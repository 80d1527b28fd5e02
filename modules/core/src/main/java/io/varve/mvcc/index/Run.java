package io.varve.mvcc.index;

import io.varve.mvcc.table.MetaRow;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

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

  private static final MetaRow CHUNKS = new MetaRow("change/");

  /** Returns the run that a chunk belongs to. */
  static Run of(byte[] rowKey) {
    ByteBuffer fields = CHUNKS.suffix(rowKey, 2 * Long.BYTES + 1);
    return new Run(fields.getLong(), fields.getLong());
  }

  /** Returns a row key below all chunks of a generation, and above those of lower numbers. */
  static byte[] startOf(long generation) {
    return CHUNKS.key(generation);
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
    return CHUNKS.key(MetaRow.longs(generation, last), position);
  }

  /** Opens a cursor over the chunks at or above {@code from} and below {@code to}. */
  static StorageIterator chunks(StorageService storage, byte[] from, byte[] to) {
    return CHUNKS.iterate(storage, from, to);
  }

  /** Adds a put of a chunk, or a delete if {@code entries} is null. Returns {@code rows}. */
  static StorageBatch setChunk(StorageBatch rows, byte[] key, byte @Nullable [] entries) {
    return entries == null ? CHUNKS.delete(rows, key) : CHUNKS.put(rows, key, entries);
  }
}
