package io.varve.evm.model;

import io.varve.evm.crypto.Keccak;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * An unsigned number of 256 bits, or a hash; {@code u3} is the most significant part. Words are
 * comparable, so a {@code HashMap} stays fast when a contract chooses keys that collide.
 */
public record Word(long u3, long u2, long u1, long u0) implements Comparable<Word> {
  public static final int BYTES = 32;
  public static final Word ZERO = of(0);

  /** Returns the word of an unsigned number. */
  public static Word of(long number) {
    return new Word(0, 0, 0, number);
  }

  /** Returns the lowest 256 bits of {@code number}. */
  public static Word of(BigInteger number) {
    return new Word(
        number.shiftRight(192).longValue(),
        number.shiftRight(128).longValue(),
        number.shiftRight(64).longValue(),
        number.longValue());
  }

  /** Reads up to 32 bytes, big-endian. Throws {@link IllegalArgumentException} for more. */
  public static Word of(byte[] bytes) {
    if (bytes.length > BYTES) {
      throw new IllegalArgumentException("A word has at most 32 bytes, not " + bytes.length + ".");
    }
    ByteBuffer all =
        bytes.length == BYTES
            ? ByteBuffer.wrap(bytes)
            : ByteBuffer.allocate(BYTES).put(BYTES - bytes.length, bytes);
    return new Word(all.getLong(0), all.getLong(8), all.getLong(16), all.getLong(24));
  }

  /**
   * Parses up to 64 hexadecimal digits after an optional {@code 0x}. Throws {@link
   * IllegalArgumentException}.
   */
  public static Word parse(String hex) {
    String digits = hex.startsWith("0x") ? hex.substring(2) : hex;
    return of(HexFormat.of().parseHex(digits.length() % 2 == 0 ? digits : "0" + digits));
  }

  /** Returns the Keccak-256 hash of {@code bytes}. */
  public static Word keccak(byte[] bytes) {
    return of(Keccak.hash(bytes));
  }

  public boolean isZero() {
    return (u3 | u2 | u1 | u0) == 0;
  }

  /** Returns all 32 bytes, big-endian. */
  public byte[] toBytes() {
    return ByteBuffer.allocate(BYTES).putLong(u3).putLong(u2).putLong(u1).putLong(u0).array();
  }

  /** Returns the bytes without leading zeros; none for zero. */
  public byte[] toMinimalBytes() {
    return Rlp.withoutLeadingZeros(toBytes());
  }

  public BigInteger toBigInteger() {
    return new BigInteger(1, toBytes());
  }

  @Override
  public int compareTo(Word other) {
    if (u3 != other.u3) {
      return Long.compareUnsigned(u3, other.u3);
    }
    if (u2 != other.u2) {
      return Long.compareUnsigned(u2, other.u2);
    }
    return u1 != other.u1 ? Long.compareUnsigned(u1, other.u1) : Long.compareUnsigned(u0, other.u0);
  }

  @Override
  public String toString() {
    return Data.wrap(toBytes()).toString();
  }
}
