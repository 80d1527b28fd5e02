package io.varve.client;

/**
 * Thrown when it is unknown whether a write was done, or will still be done: no attempt got a
 * response that tells. To find out, read the data; do not simply write again. The cause is the last
 * failure.
 */
public final class UnknownOutcomeException extends VarveException {
  private static final long serialVersionUID = 1L;

  UnknownOutcomeException(String what, VarveException last) {
    super(
        new Problem(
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
