package io.varve.faults.powercut;

/** Thrown when a server does not have, or does not do, what it has promised. */
final class GuaranteeViolation extends RuntimeException {
  private static final long serialVersionUID = 1;

  GuaranteeViolation(String message) {
    super(message);
  }
}
