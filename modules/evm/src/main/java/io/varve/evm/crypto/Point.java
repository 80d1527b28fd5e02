package io.varve.evm.crypto;

import java.math.BigInteger;

/**
 * The point (x / z^2, y / z^3) of a curve y^2 = x^3 + b, or infinity if z is zero. The formulas are
 * those of Cohen, Miyaji and Ono, "Efficient Elliptic Curve Exponentiation Using Mixed Coordinates"
 * (1998). Not in constant time.
 */
record Point<F extends FieldElement<F>>(F x, F y, F z) {
  boolean isInfinity() {
    return z.isZero();
  }

  Point<F> negated() {
    return new Point<>(x, zero().minus(y), z);
  }

  Point<F> twice() {
    F xx = x.squared();
    F slope = xx.twice().plus(xx);
    F twoYy = y.squared().twice();
    F s = x.times(twoYy).twice();
    F newX = slope.squared().minus(s.twice());
    return new Point<>(
        newX, slope.times(s.minus(newX)).minus(twoYy.squared().twice()), y.times(z).twice());
  }

  /** Adds a point whose z is one or zero. */
  Point<F> plus(Point<F> affine) {
    if (isInfinity() || affine.isInfinity()) {
      return isInfinity() ? affine : this;
    }
    F zz = z.squared();
    F run = affine.x.times(zz).minus(x);
    F rise = affine.y.times(zz).times(z).minus(y);
    if (run.isZero() && rise.isZero()) {
      return twice();
    }
    F runSquared = run.squared();
    F runCubed = runSquared.times(run);
    F s = x.times(runSquared);
    F newX = rise.squared().minus(runCubed).minus(s.twice());
    return new Point<>(newX, rise.times(s.minus(newX)).minus(y.times(runCubed)), z.times(run));
  }

  /** Multiplies this point, whose z is one or zero, by a scalar that is not negative. */
  Point<F> times(BigInteger scalar) {
    // The bits of 3k minus those of k are the non-adjacent form of 2k (IEEE 1363, A.10.3).
    BigInteger triple = scalar.shiftLeft(1).add(scalar);
    Point<F> negated = negated();
    Point<F> result = new Point<>(x, y, zero());
    for (int bit = triple.bitLength() - 1; bit > 0; bit--) {
      result = result.twice();
      if (triple.testBit(bit) != scalar.testBit(bit)) {
        result = result.plus(triple.testBit(bit) ? this : negated);
      }
    }
    return result;
  }

  private F zero() {
    return z.minus(z);
  }
}
