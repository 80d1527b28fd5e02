package io.varve.evm.machine.uint256;

/**
 * Arithmetic modulo 2^256 on words in an array, see {@link Limbs}. As on the EVM's stack, {@code a}
 * is the first operand, and the result replaces the last operand, {@code b}. Nothing is allocated.
 */
public final class Arithmetic {
  private Arithmetic() {}

  /** Adds, and returns the carry. */
  public static long add(long[] s, int a, int b) {
    long r0 = s[a] + s[b];
    long r1 = s[a + 1] + s[b + 1] + carry(s[a], s[b], r0);
    long r2 = s[a + 2] + s[b + 2] + carry(s[a + 1], s[b + 1], r1);
    long r3 = s[a + 3] + s[b + 3] + carry(s[a + 2], s[b + 2], r2);
    long carry = carry(s[a + 3], s[b + 3], r3);
    Limbs.set(s, b, r3, r2, r1, r0);
    return carry;
  }

  public static void subtract(long[] s, int a, int b) {
    long r0 = s[a] - s[b];
    long r1 = s[a + 1] - s[b + 1] - borrow(s[a], s[b], r0);
    long r2 = s[a + 2] - s[b + 2] - borrow(s[a + 1], s[b + 1], r1);
    long r3 = s[a + 3] - s[b + 3] - borrow(s[a + 2], s[b + 2], r2);
    Limbs.set(s, b, r3, r2, r1, r0);
  }

  static void negate(long[] s, int a) {
    long borrow = 0;
    for (int i = a; i < a + Limbs.WORD; i++) {
      long difference = -s[i] - borrow;
      borrow = borrow(0, s[i], difference);
      s[i] = difference;
    }
  }

  /** Multiplies by the schoolbook method, one row for each limb of {@code b}. */
  public static void multiply(long[] s, int a, int b) {
    long a0 = s[a];
    long a1 = s[a + 1];
    long a2 = s[a + 2];
    long b0 = s[b];
    long b1 = s[b + 1];
    long b2 = s[b + 2];

    long carry = Math.unsignedMultiplyHigh(a0, b0);
    long r1 = a1 * b0 + carry;
    carry = high(a1, b0, carry);
    long r2 = a2 * b0 + carry;
    long r3 = s[a + 3] * b0 + high(a2, b0, carry);

    carry = high(a0, b1, r1);
    r1 += a0 * b1;
    long low = a1 * b1 + carry;
    r3 += a2 * b1 + high(a1, b1, carry) + carry(r2, low, r2 + low);
    r2 += low;

    r3 += a1 * b2 + high(a0, b2, r2) + a0 * s[b + 3];
    Limbs.set(s, b, r3, r2 + a0 * b2, r1, a0 * b0);
  }

  /**
   * Raises {@code a} to the power of {@code b} by repeated squaring, which overwrites {@code a}.
   */
  public static void power(long[] s, int a, int b) {
    int bits = BitOperations.length(s, b);
    long e0 = s[b];
    long e1 = s[b + 1];
    long e2 = s[b + 2];
    long e3 = s[b + 3];
    Limbs.set(s, b, 1);
    for (int i = 0; i < bits; i++) {
      if (i > 0) {
        multiply(s, a, a);
      }
      long limb = i < 128 ? (i < 64 ? e0 : e1) : (i < 192 ? e2 : e3);
      if (((limb >>> i) & 1) != 0) {
        multiply(s, a, b);
      }
    }
  }

  public static boolean equal(long[] s, int a, int b) {
    return ((s[a] ^ s[b]) | (s[a + 1] ^ s[b + 1]) | (s[a + 2] ^ s[b + 2]) | (s[a + 3] ^ s[b + 3]))
        == 0;
  }

  public static boolean less(long[] s, int x, int y) {
    int i = s[x + 3] != s[y + 3] ? 3 : s[x + 2] != s[y + 2] ? 2 : s[x + 1] != s[y + 1] ? 1 : 0;
    return Long.compareUnsigned(s[x + i], s[y + i]) < 0;
  }

  public static boolean lessSigned(long[] s, int x, int y) {
    return s[x + 3] == s[y + 3] ? less(s, x, y) : s[x + 3] < s[y + 3];
  }

  /** Returns the upper 64 bits of {@code x * y + addend}, all unsigned. */
  static long high(long x, long y, long addend) {
    long low = x * y;
    return Math.unsignedMultiplyHigh(x, y) + carry(low, addend, low + addend);
  }

  /** Returns the carry out of {@code sum}, which is {@code x + y} and perhaps a carry in. */
  static long carry(long x, long y, long sum) {
    return ((x & y) | ((x | y) & ~sum)) >>> 63;
  }

  /** Returns the borrow of {@code difference}, which is {@code x - y} and perhaps a borrow in. */
  static long borrow(long x, long y, long difference) {
    return ((~x & y) | ((~x | y) & difference)) >>> 63;
  }
}
