package io.varve.evm.precompile;

import io.varve.evm.model.Fork;
import java.math.BigInteger;
import org.bouncycastle.util.BigIntegers;
import org.jspecify.annotations.Nullable;

/**
 * Modular exponentiation (EIP-198), priced by EIP-2565, and from Osaka on by EIP-7823 and EIP-7883.
 * The input holds three lengths, then base, exponent and modulus; missing bytes are zeros.
 */
record ModExp(Fork fork) implements Precompile {
  private static final int HEADER_BYTES = 96;
  private static final int OSAKA_MAX_BYTES = 1024;

  /**
   * Limits the size of the output before Osaka. A modulus of this size costs more than 10^12 gas.
   */
  private static final int MAX_MODULUS_BYTES = 1 << 24;

  /** The work between two checks of the deadline: exponent bytes times squared modulus words. */
  private static final int STEP_WORK = 1 << 20;

  /** Up to this length of the exponent, the setup of {@code modPow} may cost more than it saves. */
  private static final int SHORT_EXPONENT_BITS = 16;

  @Override
  public long gas(PrecompileInput input) {
    long baseBytes = length(input, 0);
    long exponentBytes = length(input, 1);
    long words = Math.ceilDiv(Math.max(baseBytes, length(input, 2)), Long.BYTES);
    BigInteger head = input.number(HEADER_BYTES + baseBytes, Math.min(exponentBytes, 32));
    boolean osaka = fork.isAtLeast(Fork.OSAKA);

    BigInteger iterations =
        input
            .number(32, 32)
            .subtract(BigInteger.valueOf(32))
            .max(BigInteger.ZERO)
            .multiply(BigInteger.valueOf(osaka ? 16 : 8))
            .add(BigInteger.valueOf(Math.max(head.bitLength() - 1, 0)))
            .max(BigInteger.ONE);
    if (osaka) {
      BigInteger complexity = words <= 4 ? BigInteger.valueOf(16) : square(words).shiftLeft(1);
      return Math.max(500, saturated(complexity.multiply(iterations)));
    }
    return Math.max(
        200, saturated(square(words).multiply(iterations).divide(BigInteger.valueOf(3))));
  }

  @Override
  public byte @Nullable [] run(PrecompileInput input, Runnable checkDeadline) {
    long baseBytes = length(input, 0);
    long exponentBytes = length(input, 1);
    long modulusBytes = length(input, 2);
    long longest = Math.max(Math.max(baseBytes, exponentBytes), modulusBytes);
    if (fork.isAtLeast(Fork.OSAKA) ? longest > OSAKA_MAX_BYTES : modulusBytes > MAX_MODULUS_BYTES) {
      return null;
    }
    BigInteger modulus = input.number(HEADER_BYTES + baseBytes + exponentBytes, modulusBytes);
    if (modulus.bitLength() <= 1) {
      return new byte[(int) modulusBytes];
    }
    // The modulus begins inside the input, so the base and the exponent are complete.
    BigInteger base = input.number(HEADER_BYTES, baseBytes).mod(modulus);
    byte[] exponent = input.bytes(HEADER_BYTES + baseBytes, exponentBytes);
    return BigIntegers.asUnsignedByteArray(
        (int) modulusBytes, powerInSteps(base, exponent, modulus, checkDeadline));
  }

  /** Splits a long exponent by Horner's rule, because {@code modPow} cannot be interrupted. */
  private static BigInteger powerInSteps(
      BigInteger base, byte[] exponent, BigInteger modulus, Runnable checkDeadline) {
    int words = Math.max(8, Math.ceilDiv(modulus.bitLength(), Long.SIZE));
    int stepBytes = Math.max(1, STEP_WORK / words / words);
    BigInteger result = BigInteger.ONE;
    for (int at = 0; at < exponent.length; at += stepBytes) {
      checkDeadline.run();
      int bytes = Math.min(stepBytes, exponent.length - at);
      BigInteger factor = power(base, new BigInteger(1, exponent, at, bytes), modulus);
      result =
          result.equals(BigInteger.ONE)
              ? factor
              : power(result, BigInteger.ONE.shiftLeft(Byte.SIZE * bytes), modulus)
                  .multiply(factor)
                  .mod(modulus);
    }
    return result;
  }

  private static BigInteger power(BigInteger base, BigInteger exponent, BigInteger modulus) {
    if (exponent.bitLength() > SHORT_EXPONENT_BITS) {
      return base.modPow(exponent, modulus);
    }
    BigInteger result = BigInteger.ONE;
    for (int bit = exponent.bitLength() - 1; bit >= 0; bit--) {
      result = result.multiply(result).mod(modulus);
      if (exponent.testBit(bit)) {
        result = result.multiply(base).mod(modulus);
      }
    }
    return result;
  }

  /** Returns one of the three lengths, capped so that their sum cannot overflow. */
  private static long length(PrecompileInput input, int index) {
    return Math.min(saturated(input.number(32L * index, 32)), Long.MAX_VALUE / 4);
  }

  private static BigInteger square(long number) {
    return BigInteger.valueOf(number).pow(2);
  }

  private static long saturated(BigInteger number) {
    return number.bitLength() < Long.SIZE ? number.longValue() : Long.MAX_VALUE;
  }
}
