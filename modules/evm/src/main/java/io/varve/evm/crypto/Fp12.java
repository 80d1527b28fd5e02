package io.varve.evm.crypto;

import java.math.BigInteger;
import java.util.List;
import java.util.stream.Stream;

/**
 * The number {@code c0 + c1 * w} over {@link Fp6}, where w^2 = v. The value of a pairing is an
 * element of this field.
 */
record Fp12(Fp6 c0, Fp6 c1) {
  static final Fp12 ONE = new Fp12(Fp6.ONE, Fp6.ZERO);
  static final int WINDOW_BITS = 4;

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

  /** Multiplies by {@code b0 + b1 * w + b3 * w^3}. */
  Fp12 timesSparse(Fp2 b0, Fp2 b1, Fp2 b3) {
    Fp6 p0 = c0.times(b0);
    Fp6 p1 = c1.timesSparse(b1, b3);
    return new Fp12(
        p0.plus(p1.timesV()), c0.plus(c1).timesSparse(b0.plus(b1), b3).minus(p0).minus(p1));
  }

  /**
   * Raises a member of the cyclotomic subgroup to a power, given in its {@link NonAdjacentForm} of
   * {@link #WINDOW_BITS}.
   */
  Fp12 cyclotomicPower(int[] digits) {
    Fp12 square = cyclotomicSquare();
    List<Fp12> oddPowers =
        Stream.iterate(this, power -> power.times(square)).limit(1 << (WINDOW_BITS - 2)).toList();
    Fp12 result = oddPowers.get(digits[0] / 2);
    for (int i = 1; i < digits.length; i++) {
      result = result.cyclotomicSquare();
      if (digits[i] != 0) {
        Fp12 factor = oddPowers.get(Math.abs(digits[i]) / 2);
        result = result.times(digits[i] > 0 ? factor : factor.conjugate());
      }
    }
    return result;
  }

  /**
   * Squares by three squares in Fp4: Granger and Scott, "Faster Squaring in the Cyclotomic Subgroup
   * of Sixth Degree Extensions" (2010).
   */
  private Fp12 cyclotomicSquare() {
    Fp4Square a = Fp4Square.of(c0.c0(), c1.c1());
    Fp4Square b = Fp4Square.of(c1.c0(), c0.c2());
    Fp4Square c = Fp4Square.of(c0.c1(), c1.c2());
    Fp6 even = new Fp6(a.even, b.even, c.even);
    Fp6 odd = new Fp6(c.odd.timesXi(), a.odd, b.odd);
    Fp6 difference = even.minus(c0);
    Fp6 sum = odd.plus(c1);
    return new Fp12(difference.plus(difference).plus(even), sum.plus(sum).plus(odd));
  }

  /** The square of {@code a + b * s} is {@code even + odd * s}, where s^2 is {@link Fp2#XI}. */
  private record Fp4Square(Fp2 even, Fp2 odd) {
    static Fp4Square of(Fp2 a, Fp2 b) {
      return new Fp4Square(a.squared().plus(b.squared().timesXi()), a.times(b).twice());
    }
  }
}
