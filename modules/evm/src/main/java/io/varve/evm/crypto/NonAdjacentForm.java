package io.varve.evm.crypto;

import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Represents a number with few nonzero digits, for a group in which inverses are cheap (Hankerson,
 * Menezes and Vanstone, "Guide to Elliptic Curve Cryptography", algorithm 3.35).
 */
final class NonAdjacentForm {
  private NonAdjacentForm() {}

  /**
   * Returns the binary digits of a positive number, the most significant first. Each is zero, or
   * odd and of a magnitude below 2^(width - 1).
   */
  static int[] of(BigInteger number, int width) {
    Deque<Integer> digits = new ArrayDeque<>();
    for (BigInteger rest = number; rest.signum() > 0; rest = rest.shiftRight(1)) {
      int digit = rest.testBit(0) ? (rest.intValue() << -width) >> -width : 0;
      digits.addFirst(digit);
      rest = rest.subtract(BigInteger.valueOf(digit));
    }
    return digits.stream().mapToInt(Integer::intValue).toArray();
  }
}
