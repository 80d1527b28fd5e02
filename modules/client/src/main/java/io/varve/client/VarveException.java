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

  private final transient VarveProblem problem;
  private final FailureKind failureKind;
  private final Duration retryAfter;

  /** Creates an exception for which the server has asked to wait {@code retryAfter}. */
  public VarveException(
      VarveProblem problem,
      FailureKind failureKind,
      Duration retryAfter,
      @Nullable Throwable cause) {
    super(problem.toString(), cause);
    this.problem = problem;
    this.failureKind = failureKind;
    this.retryAfter = retryAfter;
  }

  /** Creates an exception, for example for the test of an application. */
  public VarveException(VarveProblem problem, FailureKind failureKind, @Nullable Throwable cause) {
    this(problem, failureKind, Duration.ZERO, cause);
  }

  /** Returns the full description of the failure. */
  public VarveProblem problem() {
    return problem;
  }

  /** Returns the HTTP status of the response, or 0 if there was no response. */
  public int status() {
    return problem.status();
  }

  /**
   * Returns a stable name for the reason of the failure. The name is either an error code of the
   * server, or one of the constants in {@link VarveProblem}.
   */
  public String code() {
    return problem.code();
  }

  /** Returns whether the same call may succeed later. */
  public boolean retryable() {
    return problem.retryable();
  }

  /** Returns what is known about the effect of the failed request. */
  public FailureKind failureKind() {
    return failureKind;
  }

  /** Returns whether the request may succeed after a pause, provided that it is safe to repeat. */
  public boolean isTransient() {
    return failureKind != FailureKind.REFUSED || code().equals(VarveProblem.TRANSACTION_CONFLICT);
  }

  /** Returns the wait that the server requests, or zero if the server requests no wait. */
  public Duration retryAfter() {
    return retryAfter;
  }
}
