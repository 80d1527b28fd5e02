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
 * The bytes of outcomes. Integers are big-endian; "varint" is {@link Varints}.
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
  static int size(List<IdempotencyRecord> outcomes) {
    int size = 0;
    for (IdempotencyRecord outcome : outcomes) {
      int length = outcome.content().length;
      size += IdempotencyId.BYTES + Varints.size(outcome.keepMs()) + Varints.size(length) + length;
    }
    return size;
  }

  static void write(ByteBuffer record, List<IdempotencyRecord> outcomes) {
    for (IdempotencyRecord outcome : outcomes) {
      outcome.id().write(record);
      Varints.put(record, outcome.keepMs());
      Varints.put(record, outcome.content().length);
      record.put(outcome.content());
    }
  }

  /**
   * Reads the outcomes that fill {@code source}. Throws {@link BufferUnderflowException} if the
   * bytes end too early, and {@code STORAGE_CORRUPTED} for a time to keep below 1 ms.
   */
  static List<IdempotencyRecord> read(ByteBuffer source) {
    if (!source.hasRemaining()) {
      return List.of();
    }
    List<IdempotencyRecord> outcomes = new ArrayList<>(1);
    while (source.hasRemaining()) {
      IdempotencyId id = IdempotencyId.read(source);
      long keepMs = checkedKeep(Varints.get(source));
      outcomes.add(new IdempotencyRecord(id, keepMs, Varints.getBytes(source)));
    }
    return List.copyOf(outcomes);
  }

  public static int rowBytes(IdempotencyRecord outcome) {
    return ROW_HEAD_BYTES + outcome.content().length;
  }

  public static byte[] encodeRow(CommittedIdempotencyRecord outcome) {
    byte[] content = outcome.record().content();
    return ByteBuffer.allocate(rowBytes(outcome.record()))
        .putLong(outcome.revision())
        .putLong(outcome.timeMs())
        .putLong(outcome.record().keepMs())
        .put(content)
        .array();
  }

  /**
   * Reads an outcome from its row. Throws {@code STORAGE_CORRUPTED} if the row is too short or
   * invalid.
   */
  public static CommittedIdempotencyRecord decodeRow(IdempotencyId id, byte[] row) {
    if (row.length < ROW_HEAD_BYTES) {
      throw StoreErrors.corrupted("an outcome row is cut short.", null);
    }
    ByteBuffer fields = ByteBuffer.wrap(row);
    long revision = fields.getLong();
    long timeMs = fields.getLong();
    long keepMs = checkedKeep(fields.getLong());
    if (revision < 1 || revision > Revision.MAX_VALUE) {
      throw StoreErrors.corrupted("an outcome row has no revision.", null);
    }
    byte[] content = new byte[fields.remaining()];
    fields.get(content);
    return new CommittedIdempotencyRecord(
        new IdempotencyRecord(id, keepMs, content), revision, timeMs);
  }

  private static long checkedKeep(long keepMs) {
    if (keepMs < 1) {
      throw StoreErrors.corrupted("an outcome is kept for no time.", null);
    }
    return keepMs;
  }
}
