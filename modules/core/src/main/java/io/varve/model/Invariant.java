package io.varve.model;

/**
 * Checks invariants in production, so that a violation stops an operation before it reaches the
 * disk.
 */
public final class Invariant {
  private Invariant() {}

  /** Throws {@link IllegalStateException} unless {@code holds}. */
  public static void check(boolean holds, String message) {
    if (!holds) {
      throw new IllegalStateException("Invariant broken: " + message);
    }
  }

  /**
   * Throws like {@link #check(boolean, String)}, and adds two numbers to the message that show what
   * went wrong.
   */
  public static void check(boolean holds, String message, long expected, long actual) {
    if (!holds) {
      throw new IllegalStateException(
          "Invariant broken: " + message + " (" + expected + ", " + actual + ")");
    }
  }
}
