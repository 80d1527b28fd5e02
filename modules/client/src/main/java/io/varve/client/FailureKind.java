package io.varve.client;

/** What is known about the effect of a request that failed. */
enum FailureKind {
  /** The server did nothing, and would refuse the request again. */
  REFUSED,
  /** The server did nothing, but may do it later. */
  RETRYABLE,
  /** The server may have done it. */
  UNKNOWN;

  private static final int TOO_MANY_REQUESTS = 429;
  private static final int SERVER_ERROR = 500;
  private static final int UNAVAILABLE = 503;
  private static final int INSUFFICIENT_STORAGE = 507;

  /** Returns what a problem reveals about the effect of the request. */
  static FailureKind of(Problem problem) {
    return switch (problem.status()) {
      case TOO_MANY_REQUESTS -> RETRYABLE;
      case INSUFFICIENT_STORAGE -> REFUSED;
      // A proxy's 503 may hide a response that was lost behind it; the server's own says what it
      // means.
      case UNAVAILABLE ->
          problem.code().equals(Problem.UNEXPECTED_RESPONSE) || problem.member("outcome") != null
              ? UNKNOWN
              : RETRYABLE;
      default ->
          switch (problem.code()) {
            case Problem.TRANSACTION_BUSY -> RETRYABLE;
            // It is our own earlier request that is in progress, or was done.
            case Problem.IDEMPOTENCY_IN_PROGRESS, Problem.RESPONSE_EXPIRED -> UNKNOWN;
            default -> problem.status() >= SERVER_ERROR ? UNKNOWN : REFUSED;
          };
    };
  }
}
