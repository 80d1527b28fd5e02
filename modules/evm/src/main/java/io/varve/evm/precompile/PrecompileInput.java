package io.varve.evm.precompile;

import java.math.BigInteger;

/**
 * The input of a precompile: a view of the caller's memory, so that a precompile copies only the
 * bytes for which gas was paid.
 */
public final class PrecompileInput {
  private final byte[] array;
  private final int offset;
  private final int length;

  /** Wraps a part of {@code array}, which must not change during the call. */
  public PrecompileInput(byte[] array, int offset, int length) {
    this.array = array;
    this.offset = offset;
    this.length = length;
  }

  int length() {
    return length;
  }

  /** Copies {@code count} bytes. Bytes beyond the end of the input are read as zeros. */
  byte[] bytes(long from, long count) {
    byte[] bytes = new byte[Math.toIntExact(count)];
    if (from < length) {
      System.arraycopy(array, offset + (int) from, bytes, 0, (int) Math.min(count, length - from));
    }
    return bytes;
  }

  /** Reads {@link #bytes} as an unsigned big-endian number. */
  BigInteger number(long from, long count) {
    return new BigInteger(1, bytes(from, count));
  }
}
