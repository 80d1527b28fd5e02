package io.varve.evm.machine.uint256;

/**
 * Division and remainder, with the conventions of {@link Arithmetic}. A divisor of zero gives zero.
 * An instance holds the scratch space, so it is not thread-safe.
 *
 * <p>This is algorithm D of Knuth (The Art of Computer Programming, 4.3.1) with digits of 64 bits.
 * Java cannot divide 128 bits by 64, so that step multiplies by a reciprocal: algorithm 4 of Möller
 * and Granlund, "Improved division by invariant integers", 2011.
 */
public final class Divider {
  /**
   * The dividend of up to 512 bits, with a spare limb for shifting. After a division, this array
   * holds the remainder.
   */
  private final long[] u = new long[9];

  /** The divisor, shifted until its top bit is set. */
  private final long[] v = new long[4];

  private final long[] quotient = new long[8];

  /** The top limb of the last divisor, which is cached because contracts often reuse a modulus. */
  private long topLimb;

  private long reciprocal;

  public void divide(long[] s, int a, int b) {
    if (areSmall(s, a, b)) {
      s[b] = s[b] == 0 ? 0 : Long.divideUnsigned(s[a], s[b]);
      return;
    }
    Limbs.set(quotient, 0, 0);
    load(s, a);
    reduce(4, s, b);
    Limbs.set(s, b, quotient[3], quotient[2], quotient[1], quotient[0]);
  }

  public void remainder(long[] s, int a, int b) {
    if (areSmall(s, a, b)) {
      s[b] = s[b] == 0 ? 0 : Long.remainderUnsigned(s[a], s[b]);
      return;
    }
    load(s, a);
    reduce(4, s, b);
  }

  public void divideSigned(long[] s, int a, int b) {
    boolean negative = removeSign(s, a) != removeSign(s, b);
    divide(s, a, b);
    if (negative) {
      Arithmetic.negate(s, b);
    }
  }

  public void remainderSigned(long[] s, int a, int b) {
    boolean negative = removeSign(s, a);
    removeSign(s, b);
    remainder(s, a, b);
    if (negative) {
      Arithmetic.negate(s, b);
    }
  }

  public void addModulo(long[] s, int a, int b, int modulus) {
    u[4] = Arithmetic.add(s, a, b);
    load(s, b);
    reduce(5, s, modulus);
  }

  public void multiplyModulo(long[] s, int a, int b, int modulus) {
    Limbs.set(u, 0, 0);
    for (int j = 0; j < 4; j++) {
      long factor = s[b + j];
      long carry = 0;
      for (int i = 0; i < 4; i++) {
        long low = s[a + i] * factor + carry;
        long sum = u[i + j] + low;
        carry = Arithmetic.high(s[a + i], factor, carry) + Arithmetic.carry(u[i + j], low, sum);
        u[i + j] = sum;
      }
      u[j + 4] = carry;
    }
    reduce(8, s, modulus);
  }

  private static boolean areSmall(long[] s, int a, int b) {
    return (s[a + 3] | s[a + 2] | s[a + 1] | s[b + 3] | s[b + 2] | s[b + 1]) == 0;
  }

  /** Replaces the word by its magnitude, and tells whether it was negative. */
  private static boolean removeSign(long[] s, int a) {
    boolean negative = s[a + 3] < 0;
    if (negative) {
      Arithmetic.negate(s, a);
    }
    return negative;
  }

  private void load(long[] s, int a) {
    Limbs.set(u, 0, s[a + 3], s[a + 2], s[a + 1], s[a]);
  }

  /**
   * Divides the first {@code limbs} of {@link #u} by the word {@code d}, and stores the remainder
   * in {@code d}.
   */
  private void reduce(int limbs, long[] s, int d) {
    int bits = BitOperations.length(s, d);
    if (bits == 0) {
      return;
    }
    int n = (bits + 63) >>> 6;
    int shift = -bits & 63;
    int m = limbs;
    while (m > 0 && u[m - 1] == 0) {
      m--;
    }
    u[m] = 0;
    for (int i = m; i > 0; i--) {
      u[i] = BitOperations.left(u[i], u[i - 1], shift);
    }
    u[0] <<= shift;
    for (int i = 3; i > 0; i--) {
      v[i] = BitOperations.left(s[d + i], s[d + i - 1], shift);
    }
    v[0] = s[d] << shift;
    if (v[n - 1] != topLimb) {
      topLimb = v[n - 1];
      reciprocal = reciprocalOf(topLimb);
    }
    for (int j = m - n; j >= 0; j--) {
      quotient[j] = nextDigit(j, n);
    }
    for (int i = 0; i < 4; i++) {
      s[d + i] = i < n ? BitOperations.right(i + 1 < n ? u[i + 1] : 0, u[i], shift) : 0;
    }
  }

  /** Subtracts the greatest multiple of the divisor that fits at limb {@code j}, and returns it. */
  private long nextDigit(int j, int n) {
    long digit = u[j + n] == topLimb ? -1 : divideByTopLimb(u[j + n], u[j + n - 1]);
    long borrow = 0;
    for (int i = 0; i < n; i++) {
      long low = v[i] * digit + borrow;
      long difference = u[j + i] - low;
      borrow = Arithmetic.high(v[i], digit, borrow) + Arithmetic.borrow(u[j + i], low, difference);
      u[j + i] = difference;
    }
    // The estimate is at most 2 too high (theorem B), and then the rest is negative.
    for (long sign = u[j + n] - borrow; sign != 0; sign += addDivisor(j, n)) {
      digit--;
    }
    return digit;
  }

  private long addDivisor(int j, int n) {
    long carry = 0;
    for (int i = 0; i < n; i++) {
      long sum = u[j + i] + v[i] + carry;
      carry = Arithmetic.carry(u[j + i], v[i], sum);
      u[j + i] = sum;
    }
    return carry;
  }

  private long divideByTopLimb(long upper, long lower) {
    long fraction = reciprocal * upper + lower;
    long digit = Arithmetic.high(reciprocal, upper, lower) + upper + 1;
    long rest = lower - digit * topLimb;
    if (Long.compareUnsigned(rest, fraction) > 0) {
      digit--;
      rest += topLimb;
    }
    return Long.compareUnsigned(rest, topLimb) >= 0 ? digit + 1 : digit;
  }

  /** Returns (2^128 - 1) / d - 2^64, by algorithm D with two digits of 32 bits. */
  private static long reciprocalOf(long d) {
    long result = 0;
    long rest = ~d;
    for (int half = 0; half < 2; half++) {
      long digit = Math.min(Long.divideUnsigned(rest, d >>> 32), 0xffff_ffffL);
      long lower = (rest << 32) | 0xffff_ffffL;
      long sign = (rest >>> 32) - Math.unsignedMultiplyHigh(digit, d);
      rest = lower - digit * d;
      sign -= Arithmetic.borrow(lower, digit * d, rest);
      while (sign < 0) {
        sign += Arithmetic.carry(rest, d, rest + d);
        rest += d;
        digit--;
      }
      result = (result << 32) | digit;
    }
    return result;
  }
}
