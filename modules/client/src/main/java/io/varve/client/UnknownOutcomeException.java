package io.varve.client;

/**
 * Thrown when the client cannot tell whether a write was applied, because no attempt received a
 * conclusive response. The write may have been applied already, may still be applied later, or may
 * never be applied. It is not applied after a later write of the same client, unless it is an
 * administrative call.
 *
 * <p>Do not simply repeat the write. Read the data first to find out whether the write was applied.
 * The cause of this exception is the failure of the last attempt.
 */
public final class UnknownOutcomeException extends VarveException {
  private static final long serialVersionUID = 1L;

  /**
   * Creates the exception for the call {@code what}, whose last attempt failed with {@code last}.
   */
  public UnknownOutcomeException(String what, VarveException last) {
    super(
        new VarveProblem(
            last.status(),
            last.code(),
            "The outcome of "
                + what
                + " is unknown: it may or may not have taken effect. "
                + last.problem().detail(),
            false,
            last.problem().members()),
        FailureKind.UNKNOWN,
        last);
  }
}
