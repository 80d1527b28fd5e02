package io.varve.evm.machine;

import io.varve.evm.machine.ExecutionResult.Status;
import io.varve.evm.machine.uint256.Limbs;
import java.util.Arrays;

/** The memory of a message, which grows in words of 32 bytes for a quadratic price. */
final class Memory {
  /**
   * The maximum size of an array. Memory of this size costs 8.8 trillion gas, and a larger size is
   * treated as out of gas.
   */
  private static final int MAX_BYTES = Integer.MAX_VALUE - 31;

  private static final int SPARE_BYTES = 256;

  private byte[] bytes = ByteSlice.EMPTY.array;
  private int sizeBytes;

  int sizeBytes() {
    return sizeBytes;
  }

  /** Grows to at least {@code end} bytes if {@code gas} covers the price, and returns the price. */
  long expand(long end, long gas) {
    return end <= sizeBytes ? 0 : grow(end, gas);
  }

  private long grow(long end, long gas) {
    long words = GasCosts.words(end);
    long price = GasCosts.memory(words) - GasCosts.memory(sizeBytes / 32);
    if (end > MAX_BYTES || price > gas) {
      throw new ExceptionalHalt(Status.OUT_OF_GAS);
    }
    sizeBytes = (int) (words * 32);
    if (sizeBytes > bytes.length) {
      bytes =
          Arrays.copyOf(
              bytes, Math.clamp(bytes.length * 3L / 2 + SPARE_BYTES, sizeBytes, MAX_BYTES));
    }
    return price;
  }

  /** Executes MLOAD with the offset in word {@code a}, and returns the price of growth. */
  long load(long[] s, int a, long gas) {
    int offset = Limbs.toInt(s, a);
    long price = expand(offset + 32L, gas);
    Limbs.read(s, a, bytes, offset);
    return price;
  }

  /**
   * Executes MSTORE of word {@code b} at the offset in {@code a}, and returns the price of growth.
   */
  long store(long[] s, int a, int b, long gas) {
    int offset = Limbs.toInt(s, a);
    long price = expand(offset + 32L, gas);
    Limbs.write(s, b, bytes, offset);
    return price;
  }

  /** Returns a view of bytes whose gas has been paid. The view is valid until the memory grows. */
  ByteSlice slice(int offset, int length) {
    return length == 0 ? ByteSlice.EMPTY : new ByteSlice(bytes, offset, length);
  }
}
