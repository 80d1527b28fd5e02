package io.varve.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Describes why a call failed. Usually the server sends this description as {@code
 * application/problem+json} (RFC 9457). If no response arrived or the response could not be
 * understood, the client creates the description itself, and uses one of the constants of this
 * class as the code.
 *
 * @param status the HTTP status, or 0 if there was no response
 * @param code a stable name for the kind of failure
 * @param detail an explanation for people
 * @param retryable whether the same call may succeed later
 * @param members the fields of the server's JSON problem, by name
 */
public record Problem(
    int status, String code, String detail, boolean retryable, Map<String, Object> members) {
  /**
   * No response arrived, because the server cannot be reached, the connection broke, or the request
   * timed out.
   */
  public static final String NO_RESPONSE = "NO_RESPONSE";

  /** The thread was interrupted while it waited for the response. */
  public static final String INTERRUPTED = "INTERRUPTED";

  /** The response is not a valid response of Varve's API. The URL may belong to another service. */
  public static final String UNEXPECTED_RESPONSE = "UNEXPECTED_RESPONSE";

  /**
   * The stream that supplies the operations of a bulk load threw an exception. That exception is
   * the cause of the {@link BulkLoadException}.
   */
  public static final String SOURCE_FAILED = "SOURCE_FAILED";

  /**
   * The token supplier returned no valid token, or threw an exception. Such an exception is the
   * cause of the {@link VarveException}.
   */
  public static final String NO_TOKEN = "NO_TOKEN";

  /**
   * The supplier of additional headers returned a header that HTTP does not allow, or threw an
   * exception. Such an exception is the cause of the {@link VarveException}.
   */
  public static final String NO_HEADERS = "NO_HEADERS";

  /**
   * The TLS handshake failed, because a certificate was not accepted or because the client and the
   * server have no TLS version in common.
   */
  public static final String TLS_FAILED = "TLS_FAILED";

  /**
   * A watch received a commit in several parts, and the parts together are larger than {@link
   * Watch#maxCommitBytes} allows.
   */
  public static final String COMMIT_TOO_LARGE = "COMMIT_TOO_LARGE";

  /**
   * A {@link RangeCache} did not catch up with the server within the timeout. If the client knows
   * the reason, that reason is the cause of the {@link VarveException}.
   */
  public static final String CACHE_BEHIND = "CACHE_BEHIND";

  /** A value could not be converted from JSON to the requested Java type. */
  public static final String JSON_MISMATCH = "JSON_MISMATCH";

  /** A {@link HeldLock} cannot guard a transaction, because the lock has been lost or released. */
  public static final String LOCK_LOST = "LOCK_LOST";

  /**
   * A transaction cannot acknowledge a {@link QueueJob}, because the job has been canceled,
   * completed, or delivered again.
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

  /** Returns a field of the server's JSON problem, or null if the field is missing. */
  @Nullable Object member(String name) {
    return members.get(name);
  }

  @Override
  public String toString() {
    return (status == 0 ? "" : status + " ") + code + ": " + detail;
  }
}
