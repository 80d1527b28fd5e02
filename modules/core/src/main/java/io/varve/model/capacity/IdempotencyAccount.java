package io.varve.model.capacity;

import io.varve.model.IdempotencyId;
import io.varve.model.IdempotencyRecord;

/**
 * The account to which an idempotency record is charged. Each caller has one account for its
 * requests and transactions, and one for the slots of its clients.
 *
 * <p>An older record has no field for its account. The last three digits of its retention in
 * milliseconds name one of a thousand <em>older accounts</em>, which callers may have to share. The
 * slot of a client stays in its older account until the client gets a new id.
 *
 * @param number 1,000 plus twice the hash of the caller, plus 1 for slots. For an older account, a
 *     short hash, plus 500 for slots. The hash of the anonymous caller is 0
 */
public record IdempotencyAccount(long number) {

  /**
   * The account of anonymous requests, of the server's own records, and of records that name no
   * account at all.
   */
  public static final IdempotencyAccount DEFAULT = new IdempotencyAccount(0);

  private static final int OLDER_ACCOUNTS = 1_000;
  private static final int FIRST_OLDER_SLOTS = OLDER_ACCOUNTS / 2;

  /**
   * The number of hashes. It is a multiple of the number of short hashes, so a hash implies its
   * short hash.
   */
  private static final long HASHES = (FIRST_OLDER_SLOTS - 1L) << 39;

  /** Returns the account for the idempotency keys and the transaction outcomes of a caller. */
  public static IdempotencyAccount ofRequests(String callerId) {
    return callerId.isEmpty()
        ? DEFAULT
        : new IdempotencyAccount(OLDER_ACCOUNTS + 2 * hashOf(callerId));
  }

  /** Returns the account for the slots of a caller's clients. */
  public static IdempotencyAccount ofSlots(String callerId) {
    return new IdempotencyAccount(OLDER_ACCOUNTS + 2 * hashOf(callerId) + 1);
  }

  private static long hashOf(String callerId) {
    return callerId.isEmpty()
        ? 0
        : 1 + Math.floorMod(IdempotencyId.of("account", callerId).low(), HASHES);
  }

  /** Returns the account to which {@code record} is charged. */
  public static IdempotencyAccount of(IdempotencyRecord record) {
    boolean isInRetention = record.account() == 0 && record.keepMs() != Long.MAX_VALUE;
    return new IdempotencyAccount(
        isInRetention ? record.keepMs() % OLDER_ACCOUNTS : record.account());
  }

  /** Returns a copy of {@code record} that is charged to this account. */
  public IdempotencyRecord charge(IdempotencyRecord record) {
    if (!isOlder()) {
      return new IdempotencyRecord(record.id(), record.keepMs(), number, record.content());
    }
    long keepMs = Math.min(record.keepMs(), Long.MAX_VALUE - OLDER_ACCOUNTS);
    return new IdempotencyRecord(
        record.id(), keepMs + Math.floorMod(number - keepMs, OLDER_ACCOUNTS), record.content());
  }

  public boolean isOlder() {
    return number < OLDER_ACCOUNTS;
  }

  public boolean isOfSlots() {
    return isOlder() ? number >= FIRST_OLDER_SLOTS : number % 2 == 1;
  }

  public boolean isAnonymous() {
    return hash() == 0;
  }

  private long hash() {
    return isOlder() ? number % FIRST_OLDER_SLOTS : (number - OLDER_ACCOUNTS) / 2;
  }
}
