package io.varve.evm.crypto;

/**
 * The number {@code c0 + c1 * v + c2 * v^2}, where v^3 is {@link Fp2#XI}. The product follows
 * Devegili and others, "Multiplication and Squaring on Pairing-Friendly Fields" (2006).
 */
record Fp6(Fp2 c0, Fp2 c1, Fp2 c2) {
  static final Fp6 ZERO = new Fp6(Fp2.ZERO, Fp2.ZERO, Fp2.ZERO);
  static final Fp6 ONE = new Fp6(Fp2.ONE, Fp2.ZERO, Fp2.ZERO);

  Fp6 plus(Fp6 b) {
    return new Fp6(c0.plus(b.c0), c1.plus(b.c1), c2.plus(b.c2));
  }

  Fp6 minus(Fp6 b) {
    return new Fp6(c0.minus(b.c0), c1.minus(b.c1), c2.minus(b.c2));
  }

  Fp6 times(Fp6 b) {
    Fp2 p0 = c0.times(b.c0);
    Fp2 p1 = c1.times(b.c1);
    Fp2 p2 = c2.times(b.c2);
    return new Fp6(
        Fp2.crossProducts(c1, c2, b.c1, b.c2, p1, p2).timesXi().plus(p0),
        Fp2.crossProducts(c0, c1, b.c0, b.c1, p0, p1).plus(p2.timesXi()),
        Fp2.crossProducts(c0, c2, b.c0, b.c2, p0, p2).plus(p1));
  }

  Fp6 times(Fp2 factor) {
    return new Fp6(c0.times(factor), c1.times(factor), c2.times(factor));
  }

  /** Multiplies by {@code b0 + b1 * v}. */
  Fp6 timesSparse(Fp2 b0, Fp2 b1) {
    Fp2 p0 = c0.times(b0);
    Fp2 p1 = c1.times(b1);
    return new Fp6(
        c2.times(b1).timesXi().plus(p0),
        Fp2.crossProducts(c0, c1, b0, b1, p0, p1),
        c2.times(b0).plus(p1));
  }

  Fp6 timesV() {
    return new Fp6(c2.timesXi(), c0, c1);
  }

  Fp6 inverse() {
    Fp6 adjugate =
        new Fp6(
            c0.squared().minus(c1.times(c2).timesXi()),
            c2.squared().timesXi().minus(c0.times(c1)),
            c1.squared().minus(c0.times(c2)));
    return adjugate.times(times(adjugate).c0.inverse());
  }
}
