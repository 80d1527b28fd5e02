package io.varve.client;

/**
 * Thrown when the server does not allow the caller a request: a role is missing, or a key is
 * outside of the granted ranges. Nothing of the request was done.
 */
public final class ForbiddenException extends VarveException {
  private static final long serialVersionUID = 1L;

  ForbiddenException(Problem problem) {
    super(problem, FailureKind.REFUSED, null);
  }
}
