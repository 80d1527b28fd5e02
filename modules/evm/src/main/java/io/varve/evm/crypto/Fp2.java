package io.varve.evm.crypto;

import java.math.BigInteger;

/** The number {@code re + im * i} over {@link Fp}, where i^2 = -1. */
record Fp2(Fp re, Fp im) implements FieldElement<Fp2> {
  static final Fp2 ZERO = new Fp2(Fp.ZERO, Fp.ZERO);
  static final Fp2 ONE = new Fp2(Fp.ONE, Fp.ZERO);

  /**
   * The number 9 + i, which is neither a square nor a cube. It defines the twist and {@link Fp6}.
   */
  static final Fp2 XI = new Fp2(Fp.of(9), Fp.ONE);

  @Override
  public Fp2 plus(Fp2 other) {
    return new Fp2(re.plus(other.re), im.plus(other.im));
  }

  @Override
  public Fp2 minus(Fp2 other) {
    return new Fp2(re.minus(other.re), im.minus(other.im));
  }

  @Override
  public Fp2 times(Fp2 other) {
    return new Fp2(
        Fp.sumOfProducts(re, other.re, im.negatedAsFactor(), other.im),
        Fp.sumOfProducts(re, other.im, im, other.re));
  }

  /** Returns {@code a * d + b * c} by Karatsuba's method, given {@code a * c} and {@code b * d}. */
  static Fp2 crossProducts(Fp2 a, Fp2 b, Fp2 c, Fp2 d, Fp2 ac, Fp2 bd) {
    Fp2 all = a.plusAsFactor(b).times(c.plusAsFactor(d));
    return new Fp2(all.re.minus(ac.re, bd.re), all.im.minus(ac.im, bd.im));
  }

  private Fp2 plusAsFactor(Fp2 other) {
    return new Fp2(re.plusAsFactor(other.re), im.plusAsFactor(other.im));
  }

  Fp2 times(Fp factor) {
    return new Fp2(re.times(factor), im.times(factor));
  }

  Fp2 timesXi() {
    return new Fp2(re.timesNinePlus(-1, im), im.timesNinePlus(1, re));
  }

  @Override
  public Fp2 twice() {
    return plus(this);
  }

  @Override
  public Fp2 squared() {
    return new Fp2(
        re.plusAsFactor(im).times(re.plusAsFactor(im.negatedAsFactor())),
        re.plusAsFactor(re).times(im));
  }

  @Override
  public boolean isZero() {
    return re.isZero() && im.isZero();
  }

  /** Returns the conjugate, which is the p-th power. */
  Fp2 conjugate() {
    return new Fp2(re, im.negated());
  }

  Fp2 inverse() {
    return conjugate().times(re.squared().plus(im.squared()).inverse());
  }

  Fp2 power(BigInteger exponent) {
    Fp2 result = ONE;
    for (int bit = exponent.bitLength() - 1; bit >= 0; bit--) {
      result = exponent.testBit(bit) ? result.squared().times(this) : result.squared();
    }
    return result;
  }
}
