package io.varve.txn.ops;

/** How a condition compares the stored operand with the given operand. */
public enum Comparison {
  EQ,
  NE,
  LT,
  LE,
  GT,
  GE;

  /**
   * Whether this comparison holds for {@code compared}, the result of comparing the stored operand
   * with the given operand.
   */
  boolean holds(int compared) {
    return switch (this) {
      case EQ -> compared == 0;
      case NE -> compared != 0;
      case LT -> compared < 0;
      case LE -> compared <= 0;
      case GT -> compared > 0;
      case GE -> compared >= 0;
    };
  }
}
