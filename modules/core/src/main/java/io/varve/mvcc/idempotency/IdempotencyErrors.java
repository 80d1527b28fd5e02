package io.varve.mvcc.idempotency;

import static io.varve.model.StoreErrors.context;
import static io.varve.model.StoreErrors.error;

import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.Map;

/** Creates the errors of repeated requests. */
public final class IdempotencyErrors {
  private IdempotencyErrors() {}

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
}
