package io.varve.model.capacity;

import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;

/**
 * The account to which an idempotency record is charged. Each caller has one account for its
 * requests and transactions, and one for the slots of its clients.
 *
 * <p>A record names its account in the last three digits of its retention in milliseconds, which
 * extends the retention by less than a second. The account therefore reaches every node and
 * survives every restart, in a log and in rows that version 0.3.0 can read. Callers are hashed to
 * accounts, so two given callers share their accounts with a probability of 1 in 499.
 *
 * @param number below 500 for requests and transactions, from 500 for slots; 0 and 500 belong to
 *     the anonymous caller
 */
public record IdempotencyAccount(int number) {
  /** The number of accounts. */
  public static final int COUNT = 1_000;

  /**
   * The account of anonymous requests, of the server's own records, and of records that version
   * 0.3.0 wrote.
   */
  public static final IdempotencyAccount DEFAULT = new IdempotencyAccount(0);

  private static final int FIRST_OF_SLOTS = COUNT / 2;

  /** Returns the account for the idempotency keys and the transaction outcomes of a caller. */
  public static IdempotencyAccount ofRequests(String callerId) {
    return new IdempotencyAccount(numberOf(callerId));
  }

  /** Returns the account for the slots of a caller's clients. */
  public static IdempotencyAccount ofSlots(String callerId) {
    return new IdempotencyAccount(FIRST_OF_SLOTS + numberOf(callerId));
  }

  private static int numberOf(String callerId) {
    return callerId.isEmpty()
        ? 0
        : 1 + Math.floorMod(IdempotencyId.of("account", callerId).low(), FIRST_OF_SLOTS - 1);
  }

  /** Returns the account to which {@code record} is charged. */
  public static IdempotencyAccount of(IdempotencyRecord record) {
    long keepMs = record.keepMs();
    return keepMs == Long.MAX_VALUE ? DEFAULT : new IdempotencyAccount((int) (keepMs % COUNT));
  }

  /** Returns a copy of {@code record} that is charged to this account. */
  public IdempotencyRecord charge(IdempotencyRecord record) {
    long keepMs = Math.min(record.keepMs(), Long.MAX_VALUE - COUNT);
    return new IdempotencyRecord(
        record.id(), keepMs + Math.floorMod(number - keepMs, COUNT), record.content());
  }

  public boolean isOfSlots() {
    return number >= FIRST_OF_SLOTS;
  }

  public boolean isAnonymous() {
    return number % FIRST_OF_SLOTS == 0;
  }
}
