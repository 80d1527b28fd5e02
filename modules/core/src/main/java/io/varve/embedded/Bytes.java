package io.varve.embedded;

import io.varve.model.Key;
import io.varve.model.Value;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A key or a value: a sequence of bytes, ordered as unsigned bytes. Immutable and thread-safe. */
public final class Bytes implements Comparable<Bytes> {
  private final byte[] bytes;

  private Bytes(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Returns the UTF-8 bytes of {@code text}. */
  public static Bytes of(String text) {
    return new Bytes(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a copy of {@code bytes}. */
  public static Bytes copyOf(byte[] bytes) {
    return new Bytes(bytes.clone());
  }

  static Bytes from(Key key) {
    return new Bytes(key.array());
  }

  static Bytes from(Value value) {
    return new Bytes(value.array());
  }

  Key toKey() {
    return Key.wrap(bytes);
  }

  Value toValue() {
    return Value.wrap(bytes, null);
  }

  /** Returns the number of bytes. */
  public int length() {
    return bytes.length;
  }

  /** Returns a copy of the bytes. */
  public byte[] toByteArray() {
    return bytes.clone();
  }

  /** Decodes the bytes as UTF-8. Each malformed sequence becomes the character U+FFFD. */
  public String text() {
    return new String(bytes, StandardCharsets.UTF_8);
  }

  @Override
  public int compareTo(Bytes other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Bytes that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  /** Shows only the length, so that no value reaches a log by accident. See {@link #text}. */
  @Override
  public String toString() {
    return "Bytes[" + bytes.length + "]";
  }
}
