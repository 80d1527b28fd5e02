package io.varve.evm.machine.uint256;

/** Operations on the bits of words, with the conventions of {@link Arithmetic}. */
public final class BitOperations {
  private BitOperations() {}

  public static void and(long[] s, int a, int b) {
    s[b] &= s[a];
    s[b + 1] &= s[a + 1];
    s[b + 2] &= s[a + 2];
    s[b + 3] &= s[a + 3];
  }

  public static void or(long[] s, int a, int b) {
    s[b] |= s[a];
    s[b + 1] |= s[a + 1];
    s[b + 2] |= s[a + 2];
    s[b + 3] |= s[a + 3];
  }

  public static void xor(long[] s, int a, int b) {
    s[b] ^= s[a];
    s[b + 1] ^= s[a + 1];
    s[b + 2] ^= s[a + 2];
    s[b + 3] ^= s[a + 3];
  }

  public static void not(long[] s, int a) {
    Limbs.set(s, a, ~s[a + 3], ~s[a + 2], ~s[a + 1], ~s[a]);
  }

  /** Returns the number of bits without leading zeros. */
  public static int length(long[] s, int a) {
    int i = s[a + 3] != 0 ? 3 : s[a + 2] != 0 ? 2 : s[a + 1] != 0 ? 1 : 0;
    return Long.SIZE * (i + 1) - Long.numberOfLeadingZeros(s[a + i]);
  }

  /** Selects byte {@code a} of {@code b}, counted from the most significant. */
  public static void selectByte(long[] s, int a, int b) {
    int position = 31 - Limbs.toInt(s, a);
    Limbs.set(s, b, position < 0 ? 0 : (s[b + (position >>> 3)] >>> (8 * position)) & 0xff);
  }

  /** Extends the sign of byte {@code a} of {@code b}, counted from the least significant. */
  public static void extendSign(long[] s, int a, int b) {
    int position = Math.min(Limbs.toInt(s, a), 31);
    int limb = b + (position >>> 3);
    int unused = 56 - 8 * (position & 7);
    s[limb] = (s[limb] << unused) >> unused;
    for (int i = limb + 1; i < b + Limbs.WORD; i++) {
      s[i] = s[limb] >> 63;
    }
  }

  public static void shiftLeft(long[] s, int a, int b) {
    int bits = Limbs.toInt(s, a);
    int limbs = bits >>> 6;
    long u3 = limbs > 3 ? 0 : s[b + 3 - limbs];
    long u2 = limbs > 2 ? 0 : s[b + 2 - limbs];
    long u1 = limbs > 1 ? 0 : s[b + 1 - limbs];
    long u0 = limbs > 0 ? 0 : s[b];
    Limbs.set(s, b, left(u3, u2, bits), left(u2, u1, bits), left(u1, u0, bits), u0 << bits);
  }

  /** Shifts {@code b} to the right; the bits that enter are those of {@code fill}, 0 or -1. */
  public static void shiftRight(long[] s, int a, int b, long fill) {
    int bits = Limbs.toInt(s, a);
    int limbs = bits >>> 6;
    long u0 = limbs > 3 ? fill : s[b + limbs];
    long u1 = limbs > 2 ? fill : s[b + 1 + limbs];
    long u2 = limbs > 1 ? fill : s[b + 2 + limbs];
    long u3 = limbs > 0 ? fill : s[b + 3];
    Limbs.set(
        s, b, right(fill, u3, bits), right(u3, u2, bits), right(u2, u1, bits), right(u1, u0, bits));
  }

  /** Returns the upper limb of a pair that is shifted left by {@code bits} modulo 64. */
  static long left(long upper, long lower, int bits) {
    return (upper << bits) | ((lower >>> 1) >>> ~bits);
  }

  /** Returns the lower limb of a pair that is shifted right by {@code bits} modulo 64. */
  static long right(long upper, long lower, int bits) {
    return (lower >>> bits) | ((upper << 1) << ~bits);
  }
}
