package io.varve.evm.crypto;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.bouncycastle.util.BigIntegers;

/**
 * An element of the base field of {@link Bn254} in Montgomery form, which is the number times
 * 2^260. An element is fully reduced, unless it is used only as a factor of a product. The limbs
 * have 52 bits, least significant first. Java has no addition with carry, so the spare bits collect
 * carries until the end of an operation.
 */
record Fp(long l0, long l1, long l2, long l3, long l4) implements FieldElement<Fp> {
  static final BigInteger MODULUS =
      new BigInteger("30644e72e131a029b85045b68181585d97816a916871ca8d3c208c16d87cfd47", 16);

  private static final int BITS = 52;
  private static final long MASK = (1L << BITS) - 1;
  private static final Fp P = limbs(MODULUS);
  private static final long MINUS_P_INVERSE =
      MODULUS.negate().modInverse(BigInteger.ONE.shiftLeft(BITS)).longValue();
  private static final Fp INTO_MONTGOMERY = limbs(BigInteger.ONE.shiftLeft(10 * BITS).mod(MODULUS));
  private static final Fp OUT_OF_MONTGOMERY = limbs(BigInteger.ONE);

  static final Fp ZERO = of(0);
  static final Fp ONE = of(1);

  static Fp of(long number) {
    return of(BigInteger.valueOf(number));
  }

  /** Converts a number from zero to below the modulus. */
  static Fp of(BigInteger number) {
    return limbs(number).times(INTO_MONTGOMERY);
  }

  BigInteger toBigInteger() {
    Fp n = times(OUT_OF_MONTGOMERY);
    return new BigInteger(
        1,
        ByteBuffer.allocate(32)
            .putLong((n.l4 << 16) | (n.l3 >>> 36))
            .putLong((n.l3 << 28) | (n.l2 >>> 24))
            .putLong((n.l2 << 40) | (n.l1 >>> 12))
            .putLong((n.l1 << 52) | n.l0)
            .array());
  }

  @Override
  public Fp plus(Fp b) {
    return reduced(
        l0 + b.l0 - P.l0, l1 + b.l1 - P.l1, l2 + b.l2 - P.l2, l3 + b.l3 - P.l3, l4 + b.l4 - P.l4);
  }

  @Override
  public Fp minus(Fp b) {
    return reduced(l0 - b.l0, l1 - b.l1, l2 - b.l2, l3 - b.l3, l4 - b.l4);
  }

  /**
   * Multiplies by Montgomery's method. Each round adds the product with one limb, adds the multiple
   * of p that clears the lowest limb, and drops that limb.
   */
  @Override
  public Fp times(Fp other) {
    long t0 = 0;
    long t1 = 0;
    long t2 = 0;
    long t3 = 0;
    long t4 = 0;
    for (int i = 0; i < 5; i++) {
      long b = other.limb(i);
      long lowest = t0 + low(l0, b);
      long m = low(lowest, MINUS_P_INVERSE);
      long carry = (lowest + MASK) >>> BITS;
      t0 = t1 + high(l0, b) + low(l1, b) + high(P.l0, m) + low(P.l1, m) + carry;
      t1 = t2 + high(l1, b) + low(l2, b) + high(P.l1, m) + low(P.l2, m);
      t2 = t3 + high(l2, b) + low(l3, b) + high(P.l2, m) + low(P.l3, m);
      t3 = t4 + high(l3, b) + low(l4, b) + high(P.l3, m) + low(P.l4, m);
      t4 = high(l4, b) + high(P.l4, m);
    }
    return reduced(t0 - P.l0, t1 - P.l1, t2 - P.l2, t3 - P.l3, t4 - P.l4);
  }

  /** Returns {@code a * b + c * d} as {@link #times} would, but with one reduction for both. */
  static Fp sumOfProducts(Fp a, Fp b, Fp c, Fp d) {
    long t0 = 0;
    long t1 = 0;
    long t2 = 0;
    long t3 = 0;
    long t4 = 0;
    for (int i = 0; i < 5; i++) {
      long x = b.limb(i);
      long y = d.limb(i);
      long lowest = t0 + low(a.l0, x) + low(c.l0, y);
      long m = low(lowest, MINUS_P_INVERSE);
      t0 =
          t1
              + column(a.l0, a.l1, x)
              + column(c.l0, c.l1, y)
              + column(P.l0, P.l1, m)
              + ((lowest + MASK) >>> BITS);
      t1 = t2 + column(a.l1, a.l2, x) + column(c.l1, c.l2, y) + column(P.l1, P.l2, m);
      t2 = t3 + column(a.l2, a.l3, x) + column(c.l2, c.l3, y) + column(P.l2, P.l3, m);
      t3 = t4 + column(a.l3, a.l4, x) + column(c.l3, c.l4, y) + column(P.l3, P.l4, m);
      t4 = high(a.l4, x) + high(c.l4, y) + high(P.l4, m);
    }
    return reduced(t0 - P.l0, t1 - P.l1, t2 - P.l2, t3 - P.l3, t4 - P.l4);
  }

  /** Returns this minus both numbers. */
  Fp minus(Fp b, Fp c) {
    // The difference is above -2p. If its top limb is negative, so is it; if not, it is above -p.
    long p = (l4 - b.l4 - c.l4) >> 63;
    return reduced(
        l0 - b.l0 - c.l0 + (P.l0 & p),
        l1 - b.l1 - c.l1 + (P.l1 & p),
        l2 - b.l2 - c.l2 + (P.l2 & p),
        l3 - b.l3 - c.l3 + (P.l3 & p),
        l4 - b.l4 - c.l4 + (P.l4 & p));
  }

  /**
   * Returns a sum that is not reduced, and that may therefore be used only as a factor of a
   * product. The 260 bits of a product's reduction leave room for factors up to 4p.
   */
  Fp plusAsFactor(Fp b) {
    return carried(l0 + b.l0, l1 + b.l1, l2 + b.l2, l3 + b.l3, l4 + b.l4);
  }

  /**
   * Returns 2p minus this element, which may be an unreduced sum below 2p. The result may be used
   * only as a factor of a product.
   */
  Fp negatedAsFactor() {
    return carried(2 * P.l0 - l0, 2 * P.l1 - l1, 2 * P.l2 - l2, 2 * P.l3 - l3, 2 * P.l4 - l4);
  }

  /** Returns nine times this plus or minus {@code b}, for a {@code sign} of 1 or -1. */
  Fp timesNinePlus(int sign, Fp b) {
    // The top limbs give the quotient by p or one less, and one more p is subtracted.
    long multiple = (9 * l4 + sign * b.l4 + P.l4 - 2) / (P.l4 + 1);
    return reduced(
        9 * l0 + sign * b.l0 - multiple * P.l0,
        9 * l1 + sign * b.l1 - multiple * P.l1,
        9 * l2 + sign * b.l2 - multiple * P.l2,
        9 * l3 + sign * b.l3 - multiple * P.l3,
        9 * l4 + sign * b.l4 - multiple * P.l4);
  }

  @Override
  public Fp twice() {
    return plus(this);
  }

  @Override
  public Fp squared() {
    return times(this);
  }

  @Override
  public boolean isZero() {
    return (l0 | l1 | l2 | l3 | l4) == 0;
  }

  Fp negated() {
    return ZERO.minus(this);
  }

  /** Returns the inverse of an element other than zero. */
  Fp inverse() {
    return of(BigIntegers.modOddInverseVar(MODULUS, toBigInteger()));
  }

  private long limb(int index) {
    return switch (index) {
      case 0 -> l0;
      case 1 -> l1;
      case 2 -> l2;
      case 3 -> l3;
      default -> l4;
    };
  }

  /**
   * Returns the contribution of two neighboring limbs, multiplied by {@code factor}, to the column
   * of the upper limb.
   */
  private static long column(long lower, long upper, long factor) {
    return high(lower, factor) + low(upper, factor);
  }

  private static long low(long a, long b) {
    return (a * b) & MASK;
  }

  private static long high(long a, long b) {
    return Math.multiplyHigh(a << 1, b << (Long.SIZE - BITS - 1));
  }

  /** Propagates the carries of a number from -p to below p, and adds p if it is negative. */
  private static Fp reduced(long t0, long t1, long t2, long t3, long t4) {
    long negative = (t4 + ((t3 + ((t2 + ((t1 + (t0 >> BITS)) >> BITS)) >> BITS)) >> BITS)) >> 63;
    return carried(
        t0 + (P.l0 & negative),
        t1 + (P.l1 & negative),
        t2 + (P.l2 & negative),
        t3 + (P.l3 & negative),
        t4 + (P.l4 & negative));
  }

  /** Propagates the carries of a number that is not negative. */
  private static Fp carried(long t0, long t1, long t2, long t3, long t4) {
    long r1 = t1 + (t0 >> BITS);
    long r2 = t2 + (r1 >> BITS);
    long r3 = t3 + (r2 >> BITS);
    return new Fp(t0 & MASK, r1 & MASK, r2 & MASK, r3 & MASK, t4 + (r3 >> BITS));
  }

  private static Fp limbs(BigInteger number) {
    long[] limbs = new long[5];
    Arrays.setAll(limbs, i -> number.shiftRight(i * BITS).longValue() & MASK);
    return new Fp(limbs[0], limbs[1], limbs[2], limbs[3], limbs[4]);
  }
}
