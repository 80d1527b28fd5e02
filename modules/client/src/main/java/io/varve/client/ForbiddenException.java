package io.varve.client;

/**
 * Thrown when the caller is not authorized to make a request (status 403), because the caller lacks
 * a role or because a key is outside the caller's permitted ranges. The server has not applied any
 * part of the request.
 */
public final class ForbiddenException extends VarveException {
  private static final long serialVersionUID = 1L;

  /** Creates an exception, for example for the test of an application. */
  public ForbiddenException(VarveProblem problem) {
    super(problem, FailureKind.REFUSED, null);
  }
}
