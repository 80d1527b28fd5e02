package io.varve.evm.crypto;

import java.math.BigInteger;
import java.util.List;

/**
 * The optimal ate pairing on {@link Bn254} (Vercauteren, "Optimal Pairings", 2010). The point (x,
 * y) of the twist stands for (x w^2, y w^3) over {@link Fp12}. Arguments are affine points.
 */
final class AtePairing {
  /** The twist is y^2 = x^3 + b with this b. */
  static final Fp2 TWIST_B = Fp2.XI.inverse().times(Fp.of(3));

  private static final Fp2 THREE_B = TWIST_B.times(Fp.of(3));

  /** The parameter of the curve: p = 36u^4 + 36u^3 + 24u^2 + 6u + 1. */
  private static final BigInteger U = BigInteger.valueOf(4_965_661_367_192_848_881L);

  private static final BigInteger SIX_U = U.multiply(BigInteger.valueOf(6));
  private static final int[] LOOP = NonAdjacentForm.of(SIX_U.add(BigInteger.TWO), 2);
  private static final int[] U_DIGITS = NonAdjacentForm.of(U, Fp12.WINDOW_BITS);
  private static final int[] SIX_U_DIGITS = NonAdjacentForm.of(SIX_U, Fp12.WINDOW_BITS);

  private AtePairing() {}

  /** Members of G1 and G2, neither of which is infinity. */
  record Pair(Point<Fp> p, Point<Fp2> q) {}

  /**
   * Whether a point of the twist is in the subgroup of order r. With the Frobenius map f, the point
   * is in the subgroup if (u + 1) Q + f(uQ) + f^2(uQ) = 2 f^3(uQ): Dai, Lin, Zhao and Zhou, "Fast
   * Subgroup Membership Testings for G1, G2 and GT on Pairing-friendly Curves" (2022).
   */
  static boolean isInG2(Point<Fp2> q) {
    Point<Fp2> multiple = q.times(U);
    if (multiple.isInfinity()) {
      return q.isInfinity();
    }
    Fp2 inverse = multiple.z().inverse();
    Fp2 squared = inverse.squared();
    Point<Fp2> first =
        frobenius(
            new Point<>(
                multiple.x().times(squared), multiple.y().times(squared).times(inverse), Fp2.ONE));
    Point<Fp2> second = frobenius(first);
    Point<Fp2> minusThird = frobenius(second).negated();
    return multiple.plus(q).plus(first).plus(second).plus(minusThird).plus(minusThird).isInfinity();
  }

  /**
   * Returns the product of pairings, before its final exponentiation. The pairs share the
   * squarings.
   *
   * @param checkDeadline called for each bit of the loop
   */
  static Fp12 millerLoop(List<Pair> pairs, Runnable checkDeadline) {
    List<Multiple> multiples = pairs.stream().map(Multiple::new).toList();
    Fp12 f = Fp12.ONE;
    for (int i = 1; i < LOOP.length; i++) {
      checkDeadline.run();
      f = f.squared();
      for (Multiple t : multiples) {
        f = t.twice(f);
        if (LOOP[i] != 0) {
          f = t.add(LOOP[i] > 0 ? t.pair.q : t.pair.q.negated(), f);
        }
      }
    }
    for (Multiple t : multiples) {
      Point<Fp2> q1 = frobenius(t.pair.q);
      f = t.add(frobenius(q1).negated(), t.add(q1, f));
    }
    return f;
  }

  /** Returns the power by (p^12 - 1) / r = (p^6 - 1) (p^2 + 1) (p^4 - p^2 + 1) / r. */
  static Fp12 finalExponentiation(Fp12 value) {
    Fp12 unitary =
        value.conjugate().times(value.inverse()); // From here on, conjugates are inverses.
    Fp12 f = unitary.frobenius().frobenius().times(unitary);

    // The last factor is p^3 + d2 p^2 + d1 p + d0 (Scott and others, 2009).
    Fp12 a = f.cyclotomicPower(SIX_U_DIGITS);
    Fp12 b = a.cyclotomicPower(U_DIGITS);
    Fp12 c =
        b.cyclotomicPower(SIX_U_DIGITS).times(b).times(a.times(b).squared()); // 36u^3 + 18u^2 + 12u
    Fp12 d2 = b.times(f); // 6u^2 + 1
    Fp12 d1 = c.conjugate().times(f); // -36u^3 - 18u^2 - 12u + 1
    Fp12 d0 = c.times(a).times(d2.squared()).conjugate(); // -36u^3 - 30u^2 - 18u - 2
    return f.frobenius().times(d2).frobenius().times(d1).frobenius().times(d0);
  }

  private static Point<Fp2> frobenius(Point<Fp2> q) {
    return new Point<>(
        q.x().conjugate().times(Fp12.GAMMA_2), q.y().conjugate().times(Fp12.GAMMA_3), q.z());
  }

  /**
   * The multiple (x / z, y / z) of a pair's point of G2 that the loop has reached. Each step also
   * multiplies the result by the step's line, evaluated at the point of G1. The formulas are those
   * of Aranha and others, "Faster Explicit Formulas for Computing Pairings over Ordinary Curves"
   * (2011).
   */
  private static final class Multiple {
    final Pair pair;
    private final Fp minusPx;
    private Fp2 x;
    private Fp2 y;
    private Fp2 z = Fp2.ONE;

    Multiple(Pair pair) {
      this.pair = pair;
      this.minusPx = pair.p.x().negated();
      this.x = pair.q.x();
      this.y = pair.q.y();
    }

    Fp12 twice(Fp12 f) {
      Fp2 xx = x.squared();
      Fp2 yy = y.squared();
      Fp2 e = THREE_B.times(z.squared());
      Fp2 twoE = e.twice();
      Fp2 threeE = twoE.plus(e);
      Fp2 fourEe = twoE.squared();
      Fp2 run = y.times(z).twice();
      x = x.times(y).twice().times(yy.minus(threeE));
      y = yy.plus(threeE).squared().minus(fourEe.twice().plus(fourEe));
      z = yy.times(run).twice().twice();
      return timesLine(f, run, xx.twice().plus(xx), yy.minus(e));
    }

    Fp12 add(Point<Fp2> q, Fp12 f) {
      Fp2 rise = y.minus(q.y().times(z));
      Fp2 run = x.minus(q.x().times(z));
      Fp2 runSquared = run.squared();
      Fp2 runCubed = run.times(runSquared);
      Fp2 g = x.times(runSquared);
      Fp2 h = runCubed.plus(z.times(rise.squared())).minus(g.twice());
      x = run.times(h);
      y = rise.times(g.minus(h)).minus(runCubed.times(y));
      z = z.times(runCubed);
      return timesLine(f, run, rise, rise.times(q.x()).minus(run.times(q.y())));
    }

    /**
     * Multiplies {@code f} by the line run * y - rise * x * w + offset * w^3. The line may be
     * scaled by any factor in Fp2, because the final exponentiation removes such factors.
     */
    private Fp12 timesLine(Fp12 f, Fp2 run, Fp2 rise, Fp2 offset) {
      return f.timesSparse(run.times(pair.p.y()), rise.times(minusPx), offset);
    }
  }
}
