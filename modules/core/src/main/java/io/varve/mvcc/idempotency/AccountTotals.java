package io.varve.mvcc.idempotency;

import io.varve.model.StoreErrors;
import io.varve.model.capacity.IdempotencyAccount;
import io.varve.mvcc.idempotency.IdempotencyTable.Total;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The number and the bytes of the idempotency records of each account, except for the default
 * account. Thread-safe. Integers in the row are big-endian:
 *
 * <pre>
 * | the row outcome-total, 16 | first counted revision, 8 | for each account: number, 2 | records, 8 | bytes, 8 |
 * </pre>
 *
 * <p>Only an older account fits into 2 bytes. For any other, they are -1, and 8 bytes follow.
 */
final class AccountTotals {
  /*
   * The copy of the total lets a migration recognize a row that is out of date. Records below the
   * first counted revision belong to the default account.
   */
  private static final int HEAD_BYTES = 3 * Long.BYTES;
  private static final int ACCOUNT_BYTES = Short.BYTES + 2 * Long.BYTES;

  private static final short LONG_NUMBER = -1;

  /** Has only the accounts that have a record. */
  private final Map<IdempotencyAccount, Total> byAccount = new ConcurrentHashMap<>();

  private final AtomicReference<Total> slots = new AtomicReference<>(Total.NONE);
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
    long rowBytes = IdempotencyRowCodec.rowBytes(entry.record());
    change(IdempotencyAccount.of(entry.record()), new Total(sign, sign * rowBytes));
  }

  private void change(IdempotencyAccount account, Total more) {
    if (account.equals(IdempotencyAccount.DEFAULT)) {
      return;
    }
    byAccount.merge(account, more, Total::plus);
    byAccount.remove(account, Total.NONE);
    if (account.isOfSlots()) {
      slots.accumulateAndGet(more, Total::plus);
    }
  }

  Total of(IdempotencyAccount account) {
    return byAccount.getOrDefault(account, Total.NONE);
  }

  Total ofSlots() {
    return slots.get();
  }

  /**
   * Encodes the row that accompanies the row {@code total}, or returns null if no account has a
   * record.
   */
  byte @Nullable [] encode(byte[] total) {
    ByteBuffer row =
        ByteBuffer.allocate(HEAD_BYTES + byAccount.size() * (ACCOUNT_BYTES + Long.BYTES));
    row.put(total).putLong(firstRevision.get());
    for (IdempotencyAccount account :
        byAccount.keySet().stream()
            .filter(one -> of(one).count() > 0)
            .sorted(Comparator.comparingLong(IdempotencyAccount::number))
            .toList()) {
      if (account.isOlder()) {
        row.putShort((short) account.number());
      } else {
        row.putShort(LONG_NUMBER).putLong(account.number());
      }
      row.put(of(account).encode());
    }
    return row.position() == HEAD_BYTES ? null : Arrays.copyOf(row.array(), row.position());
  }

  /** Decodes a row. The totals are empty if the row is null. */
  static AccountTotals decode(byte @Nullable [] row) {
    var totals = new AccountTotals();
    if (row == null) {
      return totals;
    }
    requireReadable(row.length >= HEAD_BYTES);
    ByteBuffer fields = ByteBuffer.wrap(row).position(2 * Long.BYTES);
    totals.firstRevision.set(fields.getLong());
    while (fields.hasRemaining()) {
      requireReadable(fields.remaining() >= ACCOUNT_BYTES);
      short first = fields.getShort();
      long number = first == LONG_NUMBER ? fields.getLong() : first;
      requireReadable(number >= 0 && fields.remaining() >= 2 * Long.BYTES);
      totals.change(new IdempotencyAccount(number), new Total(fields.getLong(), fields.getLong()));
    }
    return totals;
  }

  private static void requireReadable(boolean isReadable) {
    if (!isReadable) {
      throw StoreErrors.corrupted("the row outcome-accounts cannot be read.", null);
    }
  }
}
