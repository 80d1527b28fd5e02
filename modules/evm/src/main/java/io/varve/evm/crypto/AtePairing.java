package io.varve.evm.crypto;

import java.math.BigInteger;

/**
 * The optimal ate pairing on {@link Bn254} (Vercauteren, "Optimal Pairings", 2010). The point (x,
 * y) of the twist stands for (x w^2, y w^3) over {@link Fp12}. Arguments are affine points.
 */
final class AtePairing {
  /** The parameter of the curve: p = 36u^4 + 36u^3 + 24u^2 + 6u + 1. */
  private static final BigInteger U = BigInteger.valueOf(4_965_661_367_192_848_881L);

  private static final BigInteger SIX_U = U.multiply(BigInteger.valueOf(6));
  private static final BigInteger LOOP = SIX_U.add(BigInteger.TWO);

  private AtePairing() {}

  /**
   * Whether a point of the twist is in the subgroup of order r. The Frobenius map f satisfies f^2 -
   * tf + p = 0. So if it multiplies a point by t - 1 = 6u^2, as it does in G2, then p + 1 - t = r
   * annihilates that point.
   */
  static boolean isInG2(Point<Fp2> q) {
    return q.isInfinity() || q.times(SIX_U.multiply(U)).plus(frobenius(q).negated()).isInfinity();
  }

  /** Returns the pairing of members of G1 and G2, before its final exponentiation. */
  static Fp12 millerLoop(Point<Fp> p, Point<Fp2> q) {
    if (p.isInfinity() || q.isInfinity()) {
      return Fp12.ONE;
    }
    Fp12 f = Fp12.ONE;
    Point<Fp2> t = q;
    for (int bit = LOOP.bitLength() - 2; bit >= 0; bit--) {
      f = f.squared().times(tangent(t, p));
      t = t.twice();
      if (LOOP.testBit(bit)) {
        f = f.times(chord(t, q, p));
        t = t.plus(q);
      }
    }
    Point<Fp2> q1 = frobenius(q);
    return f.times(chord(t, q1, p)).times(chord(t.plus(q1), frobenius(q1).negated(), p));
  }

  /** Returns the power by (p^12 - 1) / r = (p^6 - 1) (p^2 + 1) (p^4 - p^2 + 1) / r. */
  static Fp12 finalExponentiation(Fp12 value) {
    Fp12 unitary =
        value.conjugate().times(value.inverse()); // From here on, conjugates are inverses.
    Fp12 f = unitary.frobenius().frobenius().times(unitary);
    // The last factor is p^3 + d2 p^2 + d1 p + d0 (Scott and others, 2009).
    Fp12 a = f.power(SIX_U);
    Fp12 b = a.power(U);
    Fp12 c = b.power(SIX_U).times(b).times(a.times(b).squared()); // 36u^3 + 18u^2 + 12u
    Fp12 d2 = b.times(f); // 6u^2 + 1
    Fp12 d1 = c.conjugate().times(f); // -36u^3 - 18u^2 - 12u + 1
    Fp12 d0 = c.times(a).times(d2.squared()).conjugate(); // -36u^3 - 30u^2 - 18u - 2
    return f.frobenius().times(d2).frobenius().times(d1).frobenius().times(d0);
  }

  private static Fp12 tangent(Point<Fp2> t, Point<Fp> at) {
    Fp2 xx = t.x().squared();
    Fp2 zz = t.z().squared();
    Fp2 rise = xx.twice().plus(xx);
    Fp2 run = t.y().times(t.z()).twice();
    return line(
        run.times(zz), rise.times(zz), rise.times(t.x()).minus(t.y().squared().twice()), at);
  }

  private static Fp12 chord(Point<Fp2> t, Point<Fp2> q, Point<Fp> at) {
    Fp2 zz = t.z().squared();
    Fp2 rise = q.y().times(zz).times(t.z()).minus(t.y());
    Fp2 run = q.x().times(zz).minus(t.x()).times(t.z());
    return line(run, rise, rise.times(q.x()).minus(run.times(q.y())), at);
  }

  /**
   * Evaluates run * y - rise * x * w + offset * w^3. The final exponentiation removes any factor in
   * Fp2.
   */
  private static Fp12 line(Fp2 run, Fp2 rise, Fp2 offset, Point<Fp> at) {
    return new Fp12(
        new Fp6(run.times(at.y()), Fp2.ZERO, Fp2.ZERO),
        new Fp6(rise.times(at.x()).negated(), offset, Fp2.ZERO));
  }

  private static Point<Fp2> frobenius(Point<Fp2> q) {
    return new Point<>(
        q.x().conjugate().times(Fp12.GAMMA_2), q.y().conjugate().times(Fp12.GAMMA_3), q.z());
  }
}
