package io.varve.client;

import java.util.Locale;

/**
 * How a {@link VarveCondition} compares the stored operand with the given one. Values compare as
 * unsigned bytes.
 */
public enum VarveComparison {
  /** The operands are equal. */
  EQ,
  /** The operands differ. */
  NE,
  /** The stored operand is less. */
  LT,
  /** The stored operand is less or equal. */
  LE,
  /** The stored operand is greater. */
  GT,
  /** The stored operand is greater or equal. */
  GE;

  String jsonName() {
    return name().toLowerCase(Locale.ROOT);
  }
}
