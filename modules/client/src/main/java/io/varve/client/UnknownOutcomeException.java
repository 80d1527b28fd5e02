package io.varve.client;

/**
 * Thrown when it is unknown whether a write was done, or will still be done: no attempt got an
 * answer that tells. To find out, read the data; do not simply write again. The cause is the last
 * failure.
 */
public final class UnknownOutcomeException extends VarveException {
  private static final long serialVersionUID = 1L;

  UnknownOutcomeException(String what, VarveException last) {
    super(
        new Problem(
            last.status(),
            last.code(),
            "Whether " + what + " was done is unknown. " + last.problem().detail(),
            false,
            last.problem().members()),
        FailureKind.UNKNOWN,
        last);
  }
}
