package io.varve.evm.crypto;

/** An immutable element of a field over which a {@link Point} is defined. */
sealed interface FieldElement<F extends FieldElement<F>> permits Fp, Fp2 {
  F plus(F other);

  F minus(F other);

  F times(F other);

  F twice();

  F squared();

  boolean isZero();
}
