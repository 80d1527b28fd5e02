package io.varve.client;

/** Classifies a failed request by what is known about its effect. */
public enum FailureKind {
  /** The server did nothing, and would refuse the request again. */
  REFUSED,
  /** The server did nothing, but may accept the request later. */
  RETRYABLE,
  /** The server may have run the request. */
  UNKNOWN;

  private static final int TOO_MANY_REQUESTS = 429;
  private static final int SERVER_ERROR = 500;
  private static final int UNAVAILABLE = 503;
  private static final int INSUFFICIENT_STORAGE = 507;

  /** Classifies a problem by what it reveals about the effect of the request. */
  public static FailureKind of(VarveProblem problem) {
    return switch (problem.status()) {
      case TOO_MANY_REQUESTS -> RETRYABLE;
      case INSUFFICIENT_STORAGE -> REFUSED;
      // A 503 from a proxy may mean that the server's response was lost. A 503 from the server
      // itself states whether the outcome is unknown.
      case UNAVAILABLE ->
          problem.code().equals(VarveProblem.UNEXPECTED_RESPONSE)
                  || problem.member("outcome") != null
              ? UNKNOWN
              : RETRYABLE;
      default ->
          switch (problem.code()) {
            case VarveProblem.TRANSACTION_BUSY -> RETRYABLE;
            // An earlier attempt at this same call is still running, or has completed.
            case VarveProblem.IDEMPOTENCY_IN_PROGRESS, VarveProblem.RESPONSE_EXPIRED -> UNKNOWN;
            default -> problem.status() >= SERVER_ERROR ? UNKNOWN : REFUSED;
          };
    };
  }
}
