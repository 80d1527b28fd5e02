package io.varve.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The reason for a failure. The server sends it as {@code application/problem+json} (RFC 9457). If
 * there was no response, or it could not be understood, the client creates it, with a code of this
 * class.
 */
public record Problem(
    int status, String code, String detail, boolean retryable, Map<String, Object> members) {
  /** No response came: the server cannot be reached, the connection broke, or it took too long. */
  public static final String NO_RESPONSE = "NO_RESPONSE";

  /** The thread was interrupted while it waited for the response. */
  public static final String INTERRUPTED = "INTERRUPTED";

  /** The response does not fit this API. The address may belong to another service. */
  public static final String UNEXPECTED_RESPONSE = "UNEXPECTED_RESPONSE";

  /** The source of a bulk load threw an exception, which is the cause. */
  public static final String SOURCE_FAILED = "SOURCE_FAILED";

  /** The source of the token threw an exception, which is the cause, or returned no valid token. */
  public static final String NO_TOKEN = "NO_TOKEN";

  /**
   * The source of additional headers threw an exception, which is the cause, or returned a header
   * that HTTP does not allow.
   */
  public static final String NO_HEADERS = "NO_HEADERS";

  /**
   * The TLS handshake failed: a certificate was not accepted, or there is no common version of TLS.
   */
  public static final String TLS_FAILED = "TLS_FAILED";

  /** A commit that came in parts has more bytes than {@link Watch#maxCommitBytes} allows. */
  public static final String COMMIT_TOO_LARGE = "COMMIT_TOO_LARGE";

  /**
   * A {@link RangeCache} has not reached the awaited state in time. The cause says why, if known.
   */
  public static final String CACHE_BEHIND = "CACHE_BEHIND";

  /** A value is not the JSON of the type that it was read as. */
  public static final String JSON_MISMATCH = "JSON_MISMATCH";

  /** A {@link HeldLock} cannot fence a transaction, because it is lost or released. */
  public static final String LOCK_LOST = "LOCK_LOST";

  /**
   * A transaction cannot acknowledge a {@link QueueJob}: it is canceled, done, or delivered again.
   */
  public static final String JOB_LOST = "JOB_LOST";

  static final String STORE_UNAVAILABLE = "STORE_UNAVAILABLE";
  static final String SHUTTING_DOWN = "SHUTTING_DOWN";
  static final String REVISION_PRUNED = "REVISION_PRUNED";
  static final String REVISION_LOST = "REVISION_LOST";
  static final String TRANSACTION_CONFLICT = "TRANSACTION_CONFLICT";
  static final String TRANSACTION_BUSY = "TRANSACTION_BUSY";
  static final String TRANSACTION_EXPIRED = "TRANSACTION_EXPIRED";
  static final String TRANSACTION_FINISHED = "TRANSACTION_FINISHED";
  static final String TRANSACTION_NOT_FOUND = "TRANSACTION_NOT_FOUND";
  static final String IDEMPOTENCY_IN_PROGRESS = "IDEMPOTENCY_IN_PROGRESS";
  static final String CLIENT_EXPIRED = "CLIENT_EXPIRED";
  static final String CALL_FINISHED = "CALL_FINISHED";
  static final String WRONG_STEP = "WRONG_STEP";
  static final String TRANSACTION_TOO_LARGE = "TRANSACTION_TOO_LARGE";
  static final String RESPONSE_EXPIRED = "RESPONSE_EXPIRED";
  static final String KEY_NOT_FOUND = "KEY_NOT_FOUND";
  static final String PRECONDITION_FAILED = "PRECONDITION_FAILED";

  public Problem {
    members = Map.copyOf(members);
  }

  /** Creates a problem that the client itself reports. */
  static Problem of(int status, String code, String detail, boolean retryable) {
    return new Problem(status, code, detail, retryable, Map.of());
  }

  /** A member of the server's problem, or null. */
  @Nullable Object member(String name) {
    return members.get(name);
  }

  @Override
  public String toString() {
    return (status == 0 ? "" : status + " ") + code + ": " + detail;
  }
}
