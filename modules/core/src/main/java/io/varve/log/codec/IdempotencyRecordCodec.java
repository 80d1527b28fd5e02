package io.varve.log.codec;

import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;
import io.varve.model.StoreErrors;
import io.varve.model.capacity.IdempotencyAccount;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of the idempotency records in a log record, one after the other. Integers are
 * big-endian; "varint" is {@link Varints}.
 *
 * <pre>
 * | id, 16 bytes | [0 | account, varint] | ms to keep it, varint | content length, varint | content |
 * </pre>
 *
 * <p>The fields in brackets are left out if the record names no account.
 */
public final class IdempotencyRecordCodec {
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

  /** Returns a retention that was read. Throws {@code STORAGE_CORRUPTED} if it is invalid. */
  public static long checkedKeep(long keepMs) {
    if (keepMs < 1) {
      throw StoreErrors.corrupted(
          "an idempotency record has the invalid retention " + keepMs + " ms.", null);
    }
    return keepMs;
  }

  /** Returns an account that was read. Throws {@code STORAGE_CORRUPTED} if it is invalid. */
  public static long checkedAccount(long account) {
    if (new IdempotencyAccount(account).isOlder()) {
      throw StoreErrors.corrupted(
          "an idempotency record has the invalid account " + account + ".", null);
    }
    return account;
  }
}
