package io.varve.client;

import java.util.Locale;

/**
 * The operator with which a {@link VarveCondition} compares a stored operand to a given operand.
 * Values are compared as sequences of unsigned bytes.
 */
public enum VarveComparison {
  /** The stored operand equals the given operand. */
  EQ,
  /** The stored operand differs from the given operand. */
  NE,
  /** The stored operand is less than the given operand. */
  LT,
  /** The stored operand is less than or equal to the given operand. */
  LE,
  /** The stored operand is greater than the given operand. */
  GT,
  /** The stored operand is greater than or equal to the given operand. */
  GE;

  String jsonName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
