package io.varve.mvcc.holds;

import io.varve.log.LogRecord;
import io.varve.log.codec.RetentionCodec;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.history.Hold;
import io.varve.mvcc.table.Flush;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Table;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The rows of holds in {@code meta}. Names are ASCII, integers big-endian, times ms since 1970.
 *
 * <pre>
 * hold/ id, 16 hexadecimal digits   | revision, 8 bytes | made at, 8 | ends at, 8
 *                                     | flags, 1 | keys and tag of RetentionCodec | label, UTF-8 |
 * flags: 01 the label is there, 02 the keys are there, 04 the tag is there
 * </pre>
 */
public record HoldTable(StorageService storage) implements Table {
  private static final MetaRow HOLDS = new MetaRow("hold/");

  private static final int HEAD_BYTES = 3 * Long.BYTES + 1;
  private static final int LABEL = 1;
  private static final int PARTIAL = 2;
  private static final int TAG = 4;
  private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");

  /** Reads the flushed holds and tags. */
  List<Hold> list() {
    return HOLDS.list(storage, HoldTable::decode);
  }

  @Override
  public void addRows(Flush flush) {
    for (LogRecord.HoldChange change : flush.changes(LogRecord.HoldChange.class)) {
      if (change.hold() == null) {
        HOLDS.delete(flush.rows(), key(change.id()));
      } else {
        put(flush.rows(), change.hold());
      }
    }
  }

  static byte[] key(String id) {
    return HOLDS.key(id.getBytes(StandardCharsets.US_ASCII));
  }

  /** Adds the row of a hold. Returns {@code rows}. */
  public static StorageBatch put(StorageBatch rows, Hold hold) {
    String label = hold.label();
    byte[] text = label == null ? new byte[0] : label.getBytes(StandardCharsets.UTF_8);
    byte[] keys = RetentionCodec.encodeKeysAndTag(hold);
    ByteBuffer row =
        ByteBuffer.allocate(HEAD_BYTES + keys.length + text.length)
            .putLong(hold.revision().value())
            .putLong(hold.createdAt().toEpochMilli())
            .putLong(hold.expiresAt().toEpochMilli())
            .put(
                (byte)
                    ((label == null ? 0 : LABEL)
                        | (hold.isPartial() ? PARTIAL : 0)
                        | (hold.isTag() ? TAG : 0)))
            .put(keys)
            .put(text);
    return HOLDS.put(rows, key(hold.id()), row.array());
  }

  /** Reads a hold from its row. Throws {@code STORAGE_CORRUPTED} if the row is invalid. */
  static Hold decode(byte[] key, byte[] row) {
    String id = StandardCharsets.US_ASCII.decode(HOLDS.suffix(key, 0)).toString();
    if (row.length < HEAD_BYTES || !ID.matcher(id).matches()) {
      throw HOLDS.damaged(null);
    }
    ByteBuffer fields = ByteBuffer.wrap(row);
    try {
      Revision revision = new Revision(fields.getLong());
      Instant createdAt = Instant.ofEpochMilli(fields.getLong());
      Instant expiresAt = Instant.ofEpochMilli(fields.getLong());
      int flags = fields.get();
      KeyRanges keys = (flags & PARTIAL) == 0 ? KeyRanges.ALL : RetentionCodec.decodeKeys(fields);
      Hold.Tag tag = (flags & TAG) == 0 ? null : RetentionCodec.decodeTag(fields);
      String text = StandardCharsets.UTF_8.decode(fields).toString();
      return new Hold(
          id, revision, keys, (flags & LABEL) == 0 ? null : text, createdAt, expiresAt, tag);
    } catch (IllegalArgumentException e) {
      throw HOLDS.damaged(e);
    }
  }
}
