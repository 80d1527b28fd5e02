package io.varve.model;

import static io.varve.model.StoreErrors.context;
import static io.varve.model.StoreErrors.error;

import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Creates the errors of transactions and of repeated requests. */
public final class TransactionErrors {
  private TransactionErrors() {}

  public static StoreException tooManyTransactions(long limit) {
    return error(
        ErrorCode.TOO_MANY_TRANSACTIONS,
        "There are "
            + limit
            + " open transactions, which is the limit. Finish one, or try again later.",
        context("limit", limit, "actual", limit));
  }

  /** The transaction was used after it expired. */
  public static StoreException transactionExpired(long timeoutMs) {
    return error(
        ErrorCode.TRANSACTION_EXPIRED,
        "The transaction was open for longer than "
            + timeoutMs
            + " ms and was rolled back. Run it again, or ask for a longer timeout.",
        Map.of("timeoutMs", timeoutMs));
  }

  /** The transaction was looked up after it expired. */
  public static StoreException transactionExpired() {
    return StoreErrors.of(
        ErrorCode.TRANSACTION_EXPIRED,
        "The transaction was open for too long and was rolled back. Run it again, or ask for a"
            + " longer timeout.");
  }

  /** The transaction was looked up after it ended. */
  public static StoreException transactionFinished(String state) {
    return error(
        ErrorCode.TRANSACTION_FINISHED,
        "The transaction has ended: it is " + state + ". Begin a new one.",
        Map.of("state", state));
  }

  /** The transaction was used after commit or rollback. */
  public static StoreException transactionFinished() {
    return StoreErrors.of(
        ErrorCode.TRANSACTION_FINISHED,
        "The transaction is already committed or rolled back. Begin a new one.");
  }

  public static StoreException transactionNotFound() {
    return StoreErrors.of(
        ErrorCode.TRANSACTION_NOT_FOUND,
        "There is no transaction with this id. It may have been rolled back by a restart, or its"
            + " outcome is no longer stored. Begin a new one.");
  }

  public static StoreException savepointNotFound(int savepoint) {
    return StoreErrors.of(
        ErrorCode.NOT_FOUND,
        ("The transaction has no savepoint %s. A rollback to a savepoint removes all"
                + " later savepoints.")
            .formatted(savepoint));
  }

  public static StoreException transactionBusy() {
    return StoreErrors.of(
        ErrorCode.TRANSACTION_BUSY,
        "Another call to this transaction is running. Send one call at a time.");
  }

  public static StoreException idempotencyInProgress(long retryAfterMs) {
    return error(
        ErrorCode.IDEMPOTENCY_IN_PROGRESS,
        "An earlier attempt at this request is running. Retry the request to get its response.",
        Map.of("retryAfterMs", retryAfterMs));
  }

  public static StoreException idempotencyKeyReused() {
    return StoreErrors.of(
        ErrorCode.IDEMPOTENCY_KEY_REUSED,
        "This Idempotency-Key was used for another request. Use a new key for each request.");
  }

  public static StoreException clientExpired() {
    return StoreErrors.of(
        ErrorCode.CLIENT_EXPIRED,
        "The client id has expired, so the call was not run now. Get a new id for new calls.");
  }

  /** The caller's own records cannot tell whether the owner of the client id has run the call. */
  public static StoreException clientOfAnotherCaller() {
    return StoreErrors.of(
        ErrorCode.CLIENT_EXPIRED,
        "The client id was issued to another caller, so the call was not run now. Get a new id for"
            + " new calls, and use a separate client for each caller.");
  }

  /** The client id was issued by a store that a restore has replaced. */
  public static StoreException clientOfAnotherStore(long storeAgeMs) {
    return error(
        ErrorCode.CLIENT_EXPIRED,
        "The store was restored or replaced since the client id was issued, so the call was not run"
            + " now. Get a new id for new calls.",
        Map.of("storeAgeMs", storeAgeMs));
  }

  /**
   * A call was repeated after its first attempt had been refused because of the state of the keys.
   */
  public static StoreException callRefusedBefore() {
    return StoreErrors.of(
        ErrorCode.CALL_FINISHED,
        "An earlier attempt at this call was refused, and wrote nothing. To try again, send it with"
            + " the next sequence number.");
  }

  /**
   * A call was repeated after a later call of the same slot had replaced its idempotency record.
   */
  public static StoreException callSuperseded(long sequence, long latest) {
    return StoreErrors.of(
            ErrorCode.CALL_FINISHED,
            ("Call %s does not run, because its slot has already been used for call %s. Use"
                    + " a slot for one call at a time.")
                .formatted(sequence, latest))
        .withUnknownOutcome();
  }

  /** A write of an interactive transaction has arrived twice, or out of its order. */
  public static StoreException wrongStep(long step, long next) {
    return StoreErrors.of(
        ErrorCode.WRONG_STEP,
        ("This is step %s of the transaction, but step %s is next: a request was"
                + " duplicated or delayed in transit. Roll the transaction back, and run it again.")
            .formatted(step, next));
  }

  public static StoreException responseExpired(long revision) {
    return error(
        ErrorCode.RESPONSE_EXPIRED,
        "This request was committed at revision "
            + revision
            + ", but its large response has expired. Do not send it with another Idempotency-Key:"
            + " it would be applied twice.",
        Map.of("revision", revision));
  }

  /** A caller may add no slot; {@code retryAfterMs} is the time until the first record expires. */
  public static StoreException tooManySlots(long limit, long retryAfterMs) {
    return error(
        ErrorCode.STORE_UNAVAILABLE,
        "The service stores at most "
            + limit
            + " client slots, and this caller may add no more. Reuse one client instead of creating"
            + " many, wait until the slots of earlier clients expire, or raise"
            + " varve.idempotency.max-bytes.",
        context("limit", limit, "retryAfterMs", retryAfterMs));
  }

  /**
   * The limit of idempotency records is reached; {@code retryAfterMs} is the time until the first
   * record expires.
   */
  public static StoreException tooManyIdempotencyRecords(
      long count, long bytes, long retryAfterMs) {
    return error(
        ErrorCode.STORE_UNAVAILABLE,
        "This caller may add no more idempotency records. Until records expire, send writes without"
            + " an Idempotency-Key and transactions as one request to /v1/txn. An administrator can"
            + " run 'varve drop-idempotency-keys', or raise varve.idempotency.max-count and"
            + " .max-bytes.",
        context(
            "idempotencyRecords", count, "idempotencyBytes", bytes, "retryAfterMs", retryAfterMs));
  }

  /** A commit has conflicted, and is not retried. */
  public static StoreException conflict(String detail, List<?> conflicts) {
    return error(ErrorCode.TRANSACTION_CONFLICT, detail, Map.of("conflicts", conflicts));
  }

  /** The transaction conflicted in every attempt. */
  public static StoreException conflict(String detail, List<?> conflicts, int attempts) {
    return error(
        ErrorCode.TRANSACTION_CONFLICT,
        detail,
        context("conflicts", conflicts, "attempts", attempts));
  }

  /**
   * A conflict has ended an interactive transaction. The client can run the transaction again from
   * the start, but cannot repeat the commit.
   */
  public static StoreException endedByConflict(String detail, List<?> conflicts) {
    return error(
        ErrorCode.TRANSACTION_CONFLICT,
        detail,
        context("conflicts", conflicts, "state", "CONFLICTED"));
  }

  public static StoreException unknownOutcome(@Nullable Throwable cause) {
    return StoreErrors.create(
        ErrorCode.STORE_UNAVAILABLE,
        "The write could not be confirmed: it may or may not be stored. Read before you retry.",
        Map.of("outcome", "unknown"),
        cause);
  }

  /** One caller has as many open transactions as a caller may have. */
  public static StoreException tooManyTransactionsOfCaller(long limit) {
    return error(
        ErrorCode.TOO_MANY_TRANSACTIONS,
        "This caller has " + limit + " open transactions, which is the limit. Finish one first.",
        context("limit", limit));
  }
}
