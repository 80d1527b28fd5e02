package io.varve.mvcc.schema;

import io.varve.log.codec.IdempotencyRecordCodec;
import io.varve.model.CommittedIdempotencyRecord;
import io.varve.model.StoreErrors;
import io.varve.model.capacity.IdempotencyAccount;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * The number and the bytes of the idempotency records of each account, except for the default
 * account. Thread-safe. Integers in the row are big-endian:
 *
 * <pre>
 * | the row outcome-total, 16 | first counted revision, 8 | for each account: number, 2 | records, 8 | bytes, 8 |
 * </pre>
 */
final class AccountTotals {
  /*
   * Version 0.3.0 adds and removes records without updating this row. So the row repeats the total
   * that it was written with, and is ignored if the total has changed since. Counting then starts
   * again with the next flush, and the earlier records belong to the default account.
   */
  private static final int HEAD_BYTES = 3 * Long.BYTES;
  private static final int ACCOUNT_BYTES = Short.BYTES + 2 * Long.BYTES;

  /** The index of the sum over all accounts of slots. */
  private static final int SLOTS = IdempotencyAccount.COUNT;

  private final AtomicLongArray counts = new AtomicLongArray(SLOTS + 1);
  private final AtomicLongArray bytes = new AtomicLongArray(SLOTS + 1);
  private final AtomicLong firstRevision = new AtomicLong(Long.MAX_VALUE);

  void add(CommittedIdempotencyRecord entry) {
    firstRevision.accumulateAndGet(entry.revision(), Math::min);
    change(entry, 1);
  }

  void remove(CommittedIdempotencyRecord entry) {
    if (entry.revision() >= firstRevision.get()) {
      change(entry, -1);
    }
  }

  private void change(CommittedIdempotencyRecord entry, int sign) {
    long rowBytes = IdempotencyRecordCodec.rowBytes(entry.record());
    change(IdempotencyAccount.of(entry.record()), sign, sign * rowBytes);
  }

  private void change(IdempotencyAccount account, long moreRecords, long moreBytes) {
    if (account.equals(IdempotencyAccount.DEFAULT)) {
      return;
    }
    counts.addAndGet(account.number(), moreRecords);
    bytes.addAndGet(account.number(), moreBytes);
    if (account.isOfSlots()) {
      counts.addAndGet(SLOTS, moreRecords);
      bytes.addAndGet(SLOTS, moreBytes);
    }
  }

  long count(IdempotencyAccount account) {
    return counts.get(account.number());
  }

  long bytes(IdempotencyAccount account) {
    return bytes.get(account.number());
  }

  long slotCount() {
    return counts.get(SLOTS);
  }

  long slotBytes() {
    return bytes.get(SLOTS);
  }

  /**
   * Encodes the row that accompanies the row {@code total}, or returns null if no account has a
   * record.
   */
  byte @Nullable [] encode(byte[] total) {
    ByteBuffer row = ByteBuffer.allocate(HEAD_BYTES + SLOTS * ACCOUNT_BYTES);
    row.put(total).putLong(firstRevision.get());
    for (int number = 0; number < SLOTS; number++) {
      if (counts.get(number) > 0) {
        row.putShort((short) number).putLong(counts.get(number)).putLong(bytes.get(number));
      }
    }
    return row.position() == HEAD_BYTES ? null : Arrays.copyOf(row.array(), row.position());
  }

  /** Decodes a row. The totals are empty if the row is null, or does not match {@code total}. */
  static AccountTotals decode(byte @Nullable [] row, byte[] total) {
    var totals = new AccountTotals();
    if (row == null) {
      return totals;
    }
    requireReadable(row.length >= HEAD_BYTES && (row.length - HEAD_BYTES) % ACCOUNT_BYTES == 0);
    if (Arrays.equals(row, 0, total.length, total, 0, total.length)) {
      ByteBuffer fields = ByteBuffer.wrap(row).position(total.length);
      totals.firstRevision.set(fields.getLong());
      while (fields.hasRemaining()) {
        int number = fields.getShort();
        requireReadable(number >= 0 && number < SLOTS);
        totals.change(new IdempotencyAccount(number), fields.getLong(), fields.getLong());
      }
    }
    return totals;
  }

  private static void requireReadable(boolean isReadable) {
    if (!isReadable) {
      throw StoreErrors.corrupted("the row outcome-accounts cannot be read.", null);
    }
  }
}
