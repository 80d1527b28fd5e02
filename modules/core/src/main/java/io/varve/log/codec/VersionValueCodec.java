package io.varve.log.codec;

import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The values of the {@code versions} column family, also used for each operation in a log record.
 *
 * <pre>
 * | flags, 1 byte | content type: length (varint), ASCII | expiry, 8 bytes | user bytes to the end |
 * flags: 01 delete (nothing follows), 02 content type is there, 04 expiry is there,
 *        08 renewal: no content type, and the renewed revision (8 bytes) in place of the user bytes
 * </pre>
 *
 * <p>The expiry is in milliseconds since 1970, 1 or more.
 */
public final class VersionValueCodec {
  private static final int DELETE = 1;
  private static final int CONTENT_TYPE = 2;
  private static final int EXPIRY = 4;
  private static final int RENEWAL = 8;
  private static final byte[] TOMBSTONE = {DELETE};

  private VersionValueCodec() {}

  /** The row of a put, or of a delete where {@code value} is null. */
  public static byte[] encode(@Nullable Value value) {
    if (value == null) {
      return TOMBSTONE.clone();
    }
    ByteBuffer row = ByteBuffer.allocate(size(value));
    write(row, value);
    return row.array();
  }

  /** Bytes that {@link #write} takes. */
  public static int size(@Nullable Value value) {
    if (value == null) {
      return 1;
    }
    String contentType = value.contentType();
    int header = contentType == null ? 1 : 1 + sizeOf(contentType);
    int content = value.isRenewal() ? Long.BYTES : value.length();
    return header + (value.expiresAtMs() == Value.NEVER ? 0 : Long.BYTES) + content;
  }

  /** Writes the row at the position of {@code target}. */
  public static void write(ByteBuffer target, @Nullable Value value) {
    if (value == null) {
      target.put((byte) DELETE);
      return;
    }
    String contentType = value.contentType();
    boolean expires = value.expiresAtMs() != Value.NEVER;
    int flags = (contentType == null ? 0 : CONTENT_TYPE) | (expires ? EXPIRY : 0);
    target.put((byte) (flags | (value.isRenewal() ? RENEWAL : 0)));
    if (contentType != null) {
      byte[] ascii = contentType.getBytes(StandardCharsets.US_ASCII);
      Varints.put(target, ascii.length);
      target.put(ascii);
    }
    if (expires) {
      target.putLong(value.expiresAtMs());
    }
    if (value.isRenewal()) {
      target.putLong(value.renewedRevision());
    } else {
      target.put(value.array());
    }
  }

  /**
   * Returns the value of a row, or null for a delete. Throws {@code STORAGE_CORRUPTED} if the row
   * is invalid.
   */
  public static @Nullable Value decode(byte[] row) {
    return read(ByteBuffer.wrap(row));
  }

  /** The {@link Value#renewedRevision} of a row; copies no value. Throws as {@link #decode}. */
  public static long renewedRevision(byte[] row) {
    Value renewal = row.length > 0 && isRenewal(row[0]) ? decode(row) : null;
    return renewal == null ? 0 : renewal.renewedRevision();
  }

  /** Whether the row that begins with this byte is a renewal. */
  public static boolean isRenewal(byte flags) {
    return (flags & RENEWAL) != 0;
  }

  /** The number of leading bytes of a row that suffice to distinguish a put from a delete. */
  public static final int HEAD_BYTES = 2;

  /**
   * An empty value for a put, or null for a delete, from the first {@link #HEAD_BYTES} of a row.
   * Throws as {@link #decode} does.
   */
  public static @Nullable Value decodeHead(byte[] head) {
    if (head.length == 0) {
      throw StoreErrors.corrupted("the stored version of a key is truncated.", null);
    }
    if (head[0] == DELETE && head.length == 1) {
      return null;
    }
    requireKnown(head[0]);
    return Value.EMPTY;
  }

  /** The expiry of a row, or {@link Value#NEVER}; copies no value. Throws as {@link #decode}. */
  public static long expiresAtMs(byte[] row) {
    try {
      return row.length > 0 && !hasExpiry(row)
          ? Value.NEVER
          : skipToUserBytes(ByteBuffer.wrap(row));
    } catch (BufferUnderflowException e) {
      throw StoreErrors.corrupted("the stored version of a key is truncated.", e);
    }
  }

  /** Moves past all fields of a row but the user bytes, and returns the expiry. */
  static long skipToUserBytes(ByteBuffer row) {
    int flags = row.get();
    if ((flags & CONTENT_TYPE) != 0) {
      int length = Varints.getLength(row);
      row.position(row.position() + length);
    }
    long expiresAtMs = (flags & EXPIRY) == 0 ? Value.NEVER : row.getLong();
    row.position((flags & RENEWAL) == 0 ? row.position() : row.limit());
    return expiresAtMs;
  }

  /** The content type of a row, or null; copies no value. Throws as {@link #decode}. */
  public static @Nullable String contentType(byte[] row) {
    try {
      ByteBuffer fields = ByteBuffer.wrap(row);
      return (fields.get() & CONTENT_TYPE) == 0
          ? null
          : new String(Varints.getBytes(fields), StandardCharsets.US_ASCII);
    } catch (BufferUnderflowException e) {
      throw StoreErrors.corrupted("the stored version of a key is truncated.", e);
    }
  }

  /**
   * The number of leading bytes of a row that always include the expiry, however long the content
   * type is.
   */
  public static final int EXPIRY_HEAD_BYTES =
      1 + sizeOf("x".repeat(Value.MAX_CONTENT_TYPE_LENGTH)) + Long.BYTES;

  /** Whether the row that begins with {@code head} has an expiry. */
  public static boolean hasExpiry(byte[] head) {
    return head.length > 0 && (head[0] & EXPIRY) != 0;
  }

  private static void requireKnown(int flags) {
    if ((flags & ~(CONTENT_TYPE | EXPIRY)) != 0 && (flags & ~EXPIRY) != RENEWAL) {
      throw StoreErrors.corrupted(
          "the stored version of a key has unknown flags " + flags + ".", null);
    }
  }

  /** Decodes everything that is left in {@code row}, as {@link #decode} does. */
  public static @Nullable Value read(ByteBuffer row) {
    try {
      int flags = row.get();
      if (flags == DELETE && !row.hasRemaining()) {
        return null;
      }
      requireKnown(flags);
      String contentType =
          (flags & CONTENT_TYPE) == 0
              ? null
              : new String(Varints.getBytes(row), StandardCharsets.US_ASCII);
      if (contentType != null && !Value.isContentType(contentType)) {
        throw StoreErrors.corrupted(
            "the stored version of a key has an invalid content type.", null);
      }
      long expiresAtMs = (flags & EXPIRY) == 0 ? Value.NEVER : row.getLong();
      if ((flags & EXPIRY) != 0 && expiresAtMs <= Value.NEVER) {
        throw StoreErrors.corrupted("the stored version of a key has an invalid expiry.", null);
      }
      if ((flags & RENEWAL) != 0) {
        return readRenewal(row, expiresAtMs);
      }
      byte[] bytes = new byte[row.remaining()];
      row.get(bytes);
      Value value = Value.wrap(bytes, contentType);
      return expiresAtMs == Value.NEVER ? value : value.expiringAt(expiresAtMs);
    } catch (BufferUnderflowException e) {
      throw StoreErrors.corrupted("the stored version of a key is truncated.", e);
    }
  }

  private static Value readRenewal(ByteBuffer row, long expiresAtMs) {
    long revision = row.getLong();
    if (revision < 1 || revision > Revision.MAX_VALUE || row.hasRemaining()) {
      throw StoreErrors.corrupted("the renewal of an expiry names an invalid revision.", null);
    }
    return Value.renewal(revision, expiresAtMs);
  }

  private static int sizeOf(String contentType) {
    return Varints.size(contentType.length()) + contentType.length();
  }

  /** Whether the row at the position of {@code row} is a delete. */
  static boolean isTombstone(ByteBuffer row) {
    return row.get(row.position()) == DELETE;
  }

  /** Whether a version, of which {@link #HEAD_BYTES} suffice, is a delete. */
  public static boolean isTombstone(byte[] version) {
    return decodeHead(version) == null;
  }
}
