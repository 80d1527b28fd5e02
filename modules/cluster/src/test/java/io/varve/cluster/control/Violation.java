package io.varve.cluster.control;

/** A rule that a simulated cluster has broken. */
final class Violation extends AssertionError {
  private static final long serialVersionUID = 1;

  private Violation(String rule) {
    super(rule);
  }

  static void check(boolean holds, String rule) {
    if (!holds) {
      throw new Violation(rule);
    }
  }
}
