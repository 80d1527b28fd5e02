package io.varve.client;

/**
 * Ends a chain of {@code instanceof} tests over a sealed type. Java 17 cannot check that such a
 * chain is exhaustive, so {@code SealedTypesTest} does.
 */
final class UnhandledCaseError extends AssertionError {
  private static final long serialVersionUID = 1;

  UnhandledCaseError(Object value) {
    super("The client has no case for " + value.getClass().getName() + "; please report this bug.");
  }
}
