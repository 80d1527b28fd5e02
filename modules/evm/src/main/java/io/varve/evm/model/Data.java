package io.varve.evm.model;

import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** A string of bytes that is compared by content. */
public final class Data implements Comparable<Data> {
  public static final Data EMPTY = new Data(new byte[0]);

  private final byte[] bytes;

  private Data(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Takes {@code bytes} without a copy; the caller must not change them afterwards. */
  public static Data wrap(byte[] bytes) {
    return new Data(bytes);
  }

  /**
   * Parses pairs of hexadecimal digits after an optional {@code 0x}. Throws {@link
   * IllegalArgumentException}.
   */
  public static Data parse(String hex) {
    return new Data(HexFormat.of().parseHex(hex, hex.startsWith("0x") ? 2 : 0, hex.length()));
  }

  /** Returns the bytes without a copy; the caller must not change them. */
  public byte[] array() {
    return bytes;
  }

  public int length() {
    return bytes.length;
  }

  @Override
  public int compareTo(Data other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Data data && Arrays.equals(bytes, data.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return "0x" + HexFormat.of().formatHex(bytes);
  }
}
