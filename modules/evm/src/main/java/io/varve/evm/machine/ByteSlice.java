package io.varve.evm.machine;

import io.varve.evm.crypto.Keccak;
import io.varve.evm.model.Data;
import java.util.Arrays;

/**
 * A view of a part of an array. The callee of a call reads the caller's memory through such a view,
 * because a call does not pay gas for copying its input. Not thread-safe.
 */
public final class ByteSlice {
  static final ByteSlice EMPTY = of(new byte[0]);

  final byte[] array;
  final int offset;
  private final int length;

  ByteSlice(byte[] array, int offset, int length) {
    this.array = array;
    this.offset = offset;
    this.length = length;
  }

  static ByteSlice of(byte[] array) {
    return new ByteSlice(array, 0, array.length);
  }

  /** Returns the number of bytes. */
  public int length() {
    return length;
  }

  /** Returns a copy of the bytes. */
  public Data toData() {
    return length == 0 ? Data.EMPTY : Data.wrap(toArray());
  }

  byte[] toArray() {
    return Arrays.copyOfRange(array, offset, offset + length);
  }

  byte[] hash(Keccak keccak) {
    return keccak.hashOf(array, offset, length);
  }

  /** Fills {@code target} with the bytes that begin at {@code from}, and zeros after the end. */
  void copyTo(int from, ByteSlice target) {
    int start = Math.min(from, length);
    int available = Math.min(length - start, target.length);
    System.arraycopy(array, offset + start, target.array, target.offset, available);
    Arrays.fill(target.array, target.offset + available, target.offset + target.length, (byte) 0);
  }
}
