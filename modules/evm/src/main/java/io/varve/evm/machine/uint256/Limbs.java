package io.varve.evm.machine.uint256;

import io.varve.evm.model.Word;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Moves and converts 256-bit words that are stored in an array {@code s} of longs. A word is four
 * limbs, the least significant first, and is named by the index of that limb.
 */
public final class Limbs {
  /** The number of limbs in a word. */
  public static final int WORD = 4;

  private static final VarHandle BIG_ENDIAN =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

  private Limbs() {}

  public static void set(long[] s, int at, long u3, long u2, long u1, long u0) {
    s[at + 3] = u3;
    s[at] = u0;
    s[at + 1] = u1;
    s[at + 2] = u2;
  }

  public static void set(long[] s, int at, long unsigned) {
    set(s, at, 0, 0, 0, unsigned);
  }

  public static void set(long[] s, int at, boolean value) {
    set(s, at, 0, 0, 0, value ? 1 : 0);
  }

  public static void copy(long[] s, int from, int to) {
    set(s, to, s[from + 3], s[from + 2], s[from + 1], s[from]);
  }

  public static void swap(long[] s, int a, int b) {
    long u3 = s[a + 3];
    long u0 = s[a];
    long u1 = s[a + 1];
    long u2 = s[a + 2];
    copy(s, b, a);
    set(s, b, u3, u2, u1, u0);
  }

  public static boolean isZero(long[] s, int at) {
    return (s[at + 3] | s[at] | s[at + 1] | s[at + 2]) == 0;
  }

  /** Returns the word, or {@link Integer#MAX_VALUE} if it is greater. */
  public static int toInt(long[] s, int at) {
    return (s[at + 3] | (s[at] >>> 31) | s[at + 1] | s[at + 2]) == 0
        ? (int) s[at]
        : Integer.MAX_VALUE;
  }

  /** Returns the word, or {@link Long#MAX_VALUE} if it is greater. */
  public static long toLong(long[] s, int at) {
    return (s[at + 3] | (s[at] >>> 63) | s[at + 1] | s[at + 2]) == 0 ? s[at] : Long.MAX_VALUE;
  }

  public static Word toWord(long[] s, int at) {
    return new Word(s[at + 3], s[at + 2], s[at + 1], s[at]);
  }

  /** Sets the word to the 32 bytes at {@code offset}. */
  public static void read(long[] s, int at, byte[] bytes, int offset) {
    set(
        s,
        at,
        longAt(bytes, offset),
        longAt(bytes, offset + 8),
        longAt(bytes, offset + 16),
        longAt(bytes, offset + 24));
  }

  /**
   * Sets the word to the {@code count} bytes at {@code offset}. Bytes at or after {@code end} are
   * read as zero.
   */
  public static void readPadded(long[] s, int at, byte[] bytes, int offset, int count, int end) {
    set(s, at, 0);
    if (end - offset < 32) {
      for (int i = Math.min(count, end - offset) - 1; i >= 0; i--) {
        int position = count - 1 - i;
        s[at + (position >>> 3)] |= (bytes[offset + i] & 0xffL) << (8 * position);
      }
      return;
    }
    int limb = at;
    int left = count;
    for (; left > 8; left -= 8) {
      s[limb++] = longAt(bytes, offset + left - 8);
    }
    s[limb] = longAt(bytes, offset) >>> (64 - 8 * left);
  }

  /** Writes the word as 32 bytes at {@code offset}. */
  public static void write(long[] s, int at, byte[] bytes, int offset) {
    BIG_ENDIAN.set(bytes, offset, s[at + 3]);
    BIG_ENDIAN.set(bytes, offset + 8, s[at + 2]);
    BIG_ENDIAN.set(bytes, offset + 16, s[at + 1]);
    BIG_ENDIAN.set(bytes, offset + 24, s[at]);
  }

  private static long longAt(byte[] bytes, int offset) {
    return (long) BIG_ENDIAN.get(bytes, offset);
  }
}
