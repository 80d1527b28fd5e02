package io.varve.client;

/**
 * Thrown when the server cannot identify the caller: the token is missing, unknown or expired.
 * Nothing was done, and the same call with the same token is refused again.
 */
public final class UnauthenticatedException extends VarveException {
  private static final long serialVersionUID = 1L;

  UnauthenticatedException(Problem problem) {
    super(problem, FailureKind.REFUSED, null);
  }
}
