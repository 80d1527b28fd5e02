package io.varve.evm.crypto;

import java.math.BigInteger;

/**
 * The number {@code c0 + c1 * w} over {@link Fp6}, where w^2 = v. Pairings have their values here.
 */
record Fp12(Fp6 c0, Fp6 c1) {
  static final Fp12 ONE = new Fp12(Fp6.ONE, Fp6.ZERO);

  /** The p-th power of w^k is {@code GAMMA_k} times w^k. */
  private static final Fp2 GAMMA_1 = Fp2.XI.power(Fp.MODULUS.divide(BigInteger.valueOf(6)));

  static final Fp2 GAMMA_2 = GAMMA_1.squared();
  static final Fp2 GAMMA_3 = GAMMA_2.times(GAMMA_1);
  private static final Fp2 GAMMA_4 = GAMMA_2.squared();

  Fp12 times(Fp12 b) {
    Fp6 p0 = c0.times(b.c0);
    Fp6 p1 = c1.times(b.c1);
    return new Fp12(p0.plus(p1.timesV()), c0.plus(c1).times(b.c0.plus(b.c1)).minus(p0).minus(p1));
  }

  Fp12 squared() {
    Fp6 mixed = c0.times(c1);
    return new Fp12(
        c0.plus(c1).times(c0.plus(c1.timesV())).minus(mixed).minus(mixed.timesV()),
        mixed.plus(mixed));
  }

  /** Returns the conjugate, which is the power by p^6. */
  Fp12 conjugate() {
    return new Fp12(c0, Fp6.ZERO.minus(c1));
  }

  Fp12 inverse() {
    return conjugate().times(new Fp12(times(conjugate()).c0.inverse(), Fp6.ZERO));
  }

  /** Returns the p-th power. */
  Fp12 frobenius() {
    return new Fp12(frobenius(c0), frobenius(c1).times(GAMMA_1));
  }

  private static Fp6 frobenius(Fp6 a) {
    return new Fp6(
        a.c0().conjugate(), a.c1().conjugate().times(GAMMA_2), a.c2().conjugate().times(GAMMA_4));
  }

  Fp12 power(BigInteger exponent) {
    Fp12 result = ONE;
    for (int bit = exponent.bitLength() - 1; bit >= 0; bit--) {
      result = exponent.testBit(bit) ? result.squared().times(this) : result.squared();
    }
    return result;
  }
}
