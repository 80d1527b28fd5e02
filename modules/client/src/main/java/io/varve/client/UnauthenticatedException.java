package io.varve.client;

/**
 * Thrown when the server cannot identify the caller (status 401), because the token is missing,
 * unknown or expired. The server has not run the call, and will refuse the call again as long as
 * the token is the same.
 */
public final class UnauthenticatedException extends VarveException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception, for example for the test of an application. */
  public UnauthenticatedException(VarveProblem problem) {
    super(problem, FailureKind.REFUSED, null);
  }
}
