package io.varve.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a call has failed, and the client has no retries left that could help. Use {@link
 * #code} to distinguish the reasons for a failure, because the codes do not change between
 * releases.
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

  /** Returns the full description of the failure. */
  public Problem problem() {
    return problem;
  }

  /** Returns the HTTP status of the response, or 0 if there was no response. */
  public int status() {
    return problem.status();
  }

  /**
   * Returns a stable name for the reason of the failure. The name is either an error code of the
   * server, or one of the constants in {@link Problem}.
   */
  public String code() {
    return problem.code();
  }

  /** Returns whether the same call may succeed later. */
  public boolean retryable() {
    return problem.retryable();
  }

  /** Returns what is known about the effect of the failed request. */
  FailureKind failureKind() {
    return failureKind;
  }

  /** Returns whether the request may succeed after a pause, provided that it is safe to repeat. */
  boolean isTransient() {
    return failureKind != FailureKind.REFUSED || code().equals(Problem.TRANSACTION_CONFLICT);
  }

  /** Returns the wait that the server requests, or zero if the server requests no wait. */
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
                + " got a response that does not match Varve's API. Check the URL, and any"
                + " proxy between the client and the server.",
            false),
        FailureKind.UNKNOWN,
        null);
  }
}
