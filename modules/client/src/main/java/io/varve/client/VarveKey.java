package io.varve.client;

import io.varve.client.internal.Utf8;
import java.util.Arrays;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/**
 * The key of an entry, which is a sequence of one or more bytes. Keys are ordered by comparing
 * their bytes as unsigned numbers. Immutable.
 */
public final class VarveKey implements Comparable<VarveKey> {
  private final byte[] bytes;

  private VarveKey(byte[] bytes) {
    if (bytes.length == 0) {
      throw new IllegalArgumentException("A key must have at least one byte.");
    }
    this.bytes = bytes;
  }

  /**
   * Returns the key that consists of the UTF-8 bytes of {@code text}.
   *
   * @throws IllegalArgumentException if the text is empty, or contains an unpaired surrogate
   */
  public static VarveKey of(String text) {
    return new VarveKey(Utf8.encode(text));
  }

  /**
   * Returns a key that consists of a copy of the given bytes.
   *
   * @throws IllegalArgumentException if the array is empty
   */
  public static VarveKey of(byte[] bytes) {
    return new VarveKey(bytes.clone());
  }

  /** Returns a copy of the bytes of the key. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /**
   * Returns the key as text.
   *
   * @throws IllegalStateException if the key is not valid UTF-8
   */
  public String text() {
    String text = Utf8.decode(bytes);
    if (text == null) {
      throw new IllegalStateException("The key is not UTF-8; use bytes().");
    }
    return text;
  }

  /** Returns the size of the key in bytes. */
  public int length() {
    return bytes.length;
  }

  @Override
  public int compareTo(VarveKey other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof VarveKey that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /**
   * Returns the key as text. If the key is not valid UTF-8, the result is {@code base64:} followed
   * by the key in base64.
   */
  @Override
  public String toString() {
    String text = Utf8.decode(bytes);
    return text != null ? text : "base64:" + Base64.getEncoder().encodeToString(bytes);
  }
}
