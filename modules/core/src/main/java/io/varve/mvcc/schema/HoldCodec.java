package io.varve.mvcc.schema;

import io.varve.log.codec.RetentionCodec;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.history.Hold;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rows of holds in {@code meta}. Names are ASCII, integers big-endian, times ms since 1970.
 *
 * <pre>
 * hold/ id, 16 hexadecimal digits   | revision, 8 bytes | made at, 8 | ends at, 8
 *                                     | flags, 1 | keys and tag of RetentionCodec | label, UTF-8 |
 * flags: 01 the label is there, 02 the keys are there, 04 the tag is there
 * </pre>
 */
public final class HoldCodec {
  /** The prefix of the names of the rows. */
  public static final byte[] PREFIX = "hold/".getBytes(StandardCharsets.US_ASCII);

  private static final int HEAD_BYTES = 3 * Long.BYTES + 1;
  private static final int LABEL = 1;
  private static final int PARTIAL = 2;
  private static final int TAG = 4;
  private static final Pattern ID = Pattern.compile("[0-9a-f]{16}");

  private HoldCodec() {}

  static byte[] key(String id) {
    byte[] digits = id.getBytes(StandardCharsets.US_ASCII);
    return ByteBuffer.allocate(PREFIX.length + digits.length).put(PREFIX).put(digits).array();
  }

  static StorageBatch put(StorageBatch rows, Hold hold) {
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
    return rows.put(ColumnFamily.META, key(hold.id()), row.array());
  }

  /** Reads a hold from its row. Throws {@code STORAGE_CORRUPTED} if the row is invalid. */
  public static Hold decode(byte[] key, byte[] row) {
    String id =
        new String(Arrays.copyOfRange(key, PREFIX.length, key.length), StandardCharsets.US_ASCII);
    if (row.length < HEAD_BYTES || !ID.matcher(id).matches()) {
      throw damaged(null);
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
      throw damaged(e);
    }
  }

  private static RuntimeException damaged(@Nullable Throwable cause) {
    return StoreErrors.corrupted("the metadata row of a hold cannot be read.", cause);
  }
}
