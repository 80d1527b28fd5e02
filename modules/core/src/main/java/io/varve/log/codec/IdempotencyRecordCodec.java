package io.varve.log.codec;

import io.varve.model.CommittedIdempotencyRecord;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of idempotency records. Integers are big-endian; "varint" is {@link Varints}.
 *
 * <pre>
 * in a log record, one after the other:
 *   | id, 16 bytes | ms to keep it, varint | content length, varint | content |
 * in a row of its own:
 *   | revision, 8 bytes | time in ms since 1970, 8 bytes | ms to keep it, 8 bytes | content |
 * </pre>
 */
public final class IdempotencyRecordCodec {
  private static final int ROW_HEAD_BYTES = 3 * Long.BYTES;

  private IdempotencyRecordCodec() {}

  /** Bytes that {@link #write} takes. */
  static int size(List<IdempotencyRecord> records) {
    int size = 0;
    for (IdempotencyRecord stored : records) {
      int length = stored.content().length;
      size += IdempotencyId.BYTES + Varints.size(stored.keepMs()) + Varints.size(length) + length;
    }
    return size;
  }

  static void write(ByteBuffer record, List<IdempotencyRecord> records) {
    for (IdempotencyRecord stored : records) {
      stored.id().write(record);
      Varints.put(record, stored.keepMs());
      Varints.put(record, stored.content().length);
      record.put(stored.content());
    }
  }

  /**
   * Reads the idempotency records that fill {@code source}. Throws {@link BufferUnderflowException}
   * if the bytes end too early, and {@code STORAGE_CORRUPTED} if the retention time of a record is
   * below 1 ms.
   */
  static List<IdempotencyRecord> read(ByteBuffer source) {
    if (!source.hasRemaining()) {
      return List.of();
    }
    List<IdempotencyRecord> records = new ArrayList<>(1);
    while (source.hasRemaining()) {
      IdempotencyId id = IdempotencyId.read(source);
      long keepMs = checkedKeep(Varints.get(source));
      records.add(new IdempotencyRecord(id, keepMs, Varints.getBytes(source)));
    }
    return List.copyOf(records);
  }

  public static int rowBytes(IdempotencyRecord stored) {
    return ROW_HEAD_BYTES + stored.content().length;
  }

  public static byte[] encodeRow(CommittedIdempotencyRecord stored) {
    byte[] content = stored.record().content();
    return ByteBuffer.allocate(rowBytes(stored.record()))
        .putLong(stored.revision())
        .putLong(stored.timeMs())
        .putLong(stored.record().keepMs())
        .put(content)
        .array();
  }

  /**
   * Reads an idempotency record from its row. Throws {@code STORAGE_CORRUPTED} if the row is too
   * short or invalid.
   */
  public static CommittedIdempotencyRecord decodeRow(IdempotencyId id, byte[] row) {
    if (row.length < ROW_HEAD_BYTES) {
      throw StoreErrors.corrupted(
          "the row of an idempotency record is truncated to " + row.length + " bytes.", null);
    }
    ByteBuffer fields = ByteBuffer.wrap(row);
    long revision = fields.getLong();
    long timeMs = fields.getLong();
    long keepMs = checkedKeep(fields.getLong());
    if (revision < 1 || revision > Revision.MAX_VALUE) {
      throw StoreErrors.corrupted(
          "the row of an idempotency record has the invalid revision " + revision + ".", null);
    }
    byte[] content = new byte[fields.remaining()];
    fields.get(content);
    return new CommittedIdempotencyRecord(
        new IdempotencyRecord(id, keepMs, content), revision, timeMs);
  }

  private static long checkedKeep(long keepMs) {
    if (keepMs < 1) {
      throw StoreErrors.corrupted(
          "an idempotency record has the invalid retention " + keepMs + " ms.", null);
    }
    return keepMs;
  }
}
