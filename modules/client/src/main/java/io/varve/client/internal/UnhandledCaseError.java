package io.varve.client.internal;

/**
 * Thrown at the end of a chain of {@code instanceof} tests over a sealed type, if no test matched.
 * Java 17 cannot check that such a chain is exhaustive, so {@code SealedTypesTest} checks the
 * chains instead.
 */
public final class UnhandledCaseError extends AssertionError {
  private static final long serialVersionUID = 1;

  public UnhandledCaseError(Object value) {
    super("The client has no case for " + value.getClass().getName() + "; please report this bug.");
  }
}
