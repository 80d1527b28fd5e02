package io.varve.mvcc.gc;

import io.varve.log.codec.FieldReader;
import io.varve.log.codec.FieldWriter;
import io.varve.model.Key;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.StorageIterator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes a row of the {@link PruneIndex}: some of the keys that one flush wrote in one range.
 *
 * <pre>
 * prune/ id of the range, 8 bytes, last revision, 8, sequence number, 8
 *     | first revision, 8 bytes | bytes, 8 | list of FieldWriter: bytes shared with the key before, rest |
 * </pre>
 *
 * @param first the first revision of the flush
 * @param last its last commit
 * @param bytes estimated bytes of the history that these writes have caused
 */
record IndexChunk(long rangeId, long first, long last, long sequence, long bytes) {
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

  /**
   * Returns the chunk at the position of {@code rows}, or null if the row at that position is not a
   * chunk.
   */
  static @Nullable IndexChunk at(StorageIterator rows) {
    if (!StoreMeta.hasPrefix(rows, PREFIX)) {
      return null;
    }
    ByteBuffer key =
        StoreMeta.fields("prune", rows.key(), PREFIX.length + 3 * Long.BYTES)
            .position(PREFIX.length);
    ByteBuffer head = StoreMeta.fields("prune", rows.value(HEAD_BYTES), HEAD_BYTES);
    return new IndexChunk(
        key.getLong(), head.getLong(), key.getLong(), key.getLong(), head.getLong());
  }

  static byte[] encodeKeys(List<Key> sorted) {
    FieldWriter out = new FieldWriter().number(sorted.size());
    byte[] previous = {};
    for (Key key : sorted) {
      int shared = Arrays.mismatch(previous, key.array());
      out.number(shared).bytes(key.array(), shared);
      previous = key.array();
    }
    return out.toBytes();
  }

  /** Returns the value of the row, which includes the keys that {@link #encodeKeys} has encoded. */
  byte[] value(byte[] keys) {
    return ByteBuffer.allocate(HEAD_BYTES + keys.length)
        .putLong(first)
        .putLong(bytes)
        .put(keys)
        .array();
  }

  /** Returns the keys in the value of a row. */
  static List<Key> decodeKeys(byte[] value) {
    ByteBuffer fields = ByteBuffer.wrap(value).position(HEAD_BYTES);
    return FieldReader.read("a row of the prune index", fields, IndexChunk::readKeys);
  }

  private static List<Key> readKeys(FieldReader in) {
    List<Key> keys = new ArrayList<>();
    byte[] previous = {};
    for (long left = in.number(); left > 0; left--) {
      int shared = Math.clamp(in.number(), 0, previous.length);
      byte[] rest = in.bytes();
      previous = Arrays.copyOf(previous, shared + rest.length);
      System.arraycopy(rest, 0, previous, shared, rest.length);
      keys.add(Key.wrap(previous));
    }
    return keys;
  }
}
