package io.varve.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a call fails, after all retries that could help. {@link #code} gives the reason, and
 * is stable across releases.
 */
public class VarveException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private static final int UNAUTHENTICATED = 401;
  private static final int FORBIDDEN = 403;

  private final transient Problem problem;
  private final FailureKind failureKind;
  private final Duration retryAfter;

  VarveException(
      Problem problem, FailureKind failureKind, Duration retryAfter, @Nullable Throwable cause) {
    super(problem.toString(), cause);
    this.problem = problem;
    this.failureKind = failureKind;
    this.retryAfter = retryAfter;
  }

  VarveException(Problem problem, FailureKind failureKind, @Nullable Throwable cause) {
    this(problem, failureKind, Duration.ZERO, cause);
  }

  /** Creates the exception for a problem that the server reported. */
  static VarveException of(Response response) {
    Problem problem = response.problem();
    return switch (problem.status()) {
      case UNAUTHENTICATED -> new UnauthenticatedException(problem);
      case FORBIDDEN -> new ForbiddenException(problem);
      default -> new VarveException(problem, FailureKind.of(problem), response.retryAfter(), null);
    };
  }

  /** The reason for the failure, in full. */
  public Problem problem() {
    return problem;
  }

  /** The HTTP status; 0 where there was no response. */
  public int status() {
    return problem.status();
  }

  /** A stable name of the reason: one of the server's codes, or one of {@link Problem}'s. */
  public String code() {
    return problem.code();
  }

  /** Whether the same call may succeed later. */
  public boolean retryable() {
    return problem.retryable();
  }

  /** What is known about the effect of the request. */
  FailureKind failureKind() {
    return failureKind;
  }

  /** Whether waiting may help a request that is safe to repeat. */
  boolean isTransient() {
    return failureKind != FailureKind.REFUSED || code().equals(Problem.TRANSACTION_CONFLICT);
  }

  /** How long the server asks to wait; zero if it does not ask. */
  Duration retryAfter() {
    return retryAfter;
  }

  /**
   * Creates the exception for a response to {@code what} that cannot be understood. The message
   * leaves out the response, which may hold values.
   */
  static VarveException unexpected(int status, String what) {
    return new VarveException(
        Problem.of(
            status,
            Problem.UNEXPECTED_RESPONSE,
            what
                + " got a response that is not of Varve's API. Check the URL, and any proxy in"
                + " between.",
            false),
        FailureKind.UNKNOWN,
        null);
  }
}
