package io.varve.log.codec;

import io.varve.model.CommittedIdempotencyRecord;
import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.capacity.IdempotencyAccount;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of idempotency records. Integers are big-endian; "varint" is {@link Varints}.
 *
 * <pre>
 * in a log record, one after the other:
 *   | id, 16 bytes | [0 | account, varint] | ms to keep it, varint | content length, varint | content |
 * in a row of its own:
 *   | revision, 8 bytes | time in ms since 1970, 8 | [minus account, 8] | ms to keep it, 8 | content |
 * </pre>
 *
 * <p>The fields in brackets are left out if the record names no account.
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
      size += stored.account() == 0 ? 0 : 1 + Varints.size(stored.account());
    }
    return size;
  }

  static void write(ByteBuffer record, List<IdempotencyRecord> records) {
    for (IdempotencyRecord stored : records) {
      stored.id().write(record);
      if (stored.account() != 0) {
        Varints.put(record, 0);
        Varints.put(record, stored.account());
      }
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
      long first = Varints.get(source);
      long account = first == 0 ? checkedAccount(Varints.get(source)) : 0;
      long keepMs = checkedKeep(first == 0 ? Varints.get(source) : first);
      records.add(new IdempotencyRecord(id, keepMs, account, Varints.getBytes(source)));
    }
    return List.copyOf(records);
  }

  public static int rowBytes(IdempotencyRecord stored) {
    return ROW_HEAD_BYTES + (stored.account() == 0 ? 0 : Long.BYTES) + stored.content().length;
  }

  public static byte[] encodeRow(CommittedIdempotencyRecord stored) {
    IdempotencyRecord record = stored.record();
    ByteBuffer row =
        ByteBuffer.allocate(rowBytes(record)).putLong(stored.revision()).putLong(stored.timeMs());
    if (record.account() != 0) {
      row.putLong(-record.account());
    }
    return row.putLong(record.keepMs()).put(record.content()).array();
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
    long third = fields.getLong();
    long account = third < 0 && fields.remaining() >= Long.BYTES ? checkedAccount(-third) : 0;
    long keepMs = checkedKeep(account == 0 ? third : fields.getLong());
    if (revision < 1 || revision > Revision.MAX_VALUE) {
      throw StoreErrors.corrupted(
          "the row of an idempotency record has the invalid revision " + revision + ".", null);
    }
    byte[] content = new byte[fields.remaining()];
    fields.get(content);
    return new CommittedIdempotencyRecord(
        new IdempotencyRecord(id, keepMs, account, content), revision, timeMs);
  }

  private static long checkedKeep(long keepMs) {
    if (keepMs < 1) {
      throw StoreErrors.corrupted(
          "an idempotency record has the invalid retention " + keepMs + " ms.", null);
    }
    return keepMs;
  }

  private static long checkedAccount(long account) {
    if (new IdempotencyAccount(account).isOlder()) {
      throw StoreErrors.corrupted(
          "an idempotency record has the invalid account " + account + ".", null);
    }
    return account;
  }
}
