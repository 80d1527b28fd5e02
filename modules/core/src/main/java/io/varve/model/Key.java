package io.varve.model;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * A user key: at least one byte, immutable, ordered as unsigned bytes. Thread-safe.
 *
 * <p>The upper limit on its length is a setting and is checked where requests enter, not here.
 */
public final class Key implements Comparable<Key> {
  /** The lowest possible key. */
  public static final Key LOWEST = new Key(new byte[1]);

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final long SEED = new SecureRandom().nextLong();

  private final byte[] bytes;
  private final int hash;

  /** 0 until it is computed. */
  private int fingerprint;

  private Key(byte[] bytes) {
    if (bytes.length == 0) {
      throw StoreErrors.malformed("key", "A key must have at least one byte.");
    }
    this.bytes = bytes;
    this.hash = Arrays.hashCode(bytes);
  }

  /**
   * Returns the key with a copy of {@code bytes}. Throws {@code MALFORMED_REQUEST} if the array is
   * empty.
   */
  public static Key copyOf(byte[] bytes) {
    return new Key(bytes.clone());
  }

  /** Returns a key that takes ownership of {@code bytes}; the array must not change afterwards. */
  public static Key wrap(byte[] bytes) {
    return new Key(bytes);
  }

  /** Returns the key with the UTF-8 bytes of {@code text}. */
  public static Key of(String text) {
    return new Key(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Number of bytes, at least 1. */
  public int length() {
    return bytes.length;
  }

  /** The bytes themselves, shared and not copied: callers must not change them. */
  public byte[] array() {
    return bytes;
  }

  /**
   * Returns the smallest key that is greater than this key, which is this key followed by a zero
   * byte.
   */
  public Key successor() {
    return new Key(Arrays.copyOf(bytes, bytes.length + 1));
  }

  /** Whether the bytes of this key begin with those of {@code prefix}. */
  public boolean startsWith(Key prefix) {
    return bytes.length >= prefix.bytes.length
        && Arrays.mismatch(bytes, 0, prefix.bytes.length, prefix.bytes, 0, prefix.bytes.length) < 0;
  }

  /** Returns these bytes decoded as UTF-8, or null if the bytes are not valid UTF-8. */
  public @Nullable String utf8() {
    return utf8(bytes);
  }

  static @Nullable String utf8(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.UTF_8);
    try {
      // Every malformed part becomes this character, but valid text may contain it too.
      return text.indexOf('\uFFFD') < 0
          ? text
          : StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException _) {
      return null;
    }
  }

  /**
   * Returns the length of the prefix that ends with the first {@code /} or {@code :} at or after
   * the index {@code from}, or 0 if there is none.
   */
  public int folderLength(int from) {
    for (int i = from; i < bytes.length; i++) {
      if (bytes[i] == '/' || bytes[i] == ':') {
        return i + 1;
      }
    }
    return 0;
  }

  @Override
  public int compareTo(Key other) {
    return Arrays.compareUnsigned(bytes, other.bytes);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (other instanceof Key that && hash == that.hash && Arrays.equals(bytes, that.bytes));
  }

  @Override
  public int hashCode() {
    return hash;
  }

  /**
   * A hash for filters and for tables without chains. Unlike {@link #hashCode}, it spreads counters
   * evenly, and it differs between processes, so that clients cannot choose keys that collide.
   */
  public int fingerprint() {
    int known = fingerprint;
    if (known == 0) {
      known = fingerprint(bytes, 0, bytes.length);
      fingerprint = known;
    }
    return known;
  }

  /** The {@link #fingerprint()} of the key that lies in a part of an array. */
  public static int fingerprint(byte[] bytes, int from, int to) {
    long mixed = SEED + to - from;
    for (int at = from; at < to; at += Long.BYTES) {
      mixed = fold(fold(mixed) ^ eightBytes(bytes, at, to));
    }
    return (int) (fold(mixed) >>> Integer.SIZE);
  }

  private static long fold(long number) {
    long odd = 0x9E3779B97F4A7C15L;
    return (number * odd) ^ Math.unsignedMultiplyHigh(number, odd);
  }

  /** Returns the bytes from an index on as a big-endian number, with zeros from {@code end} on. */
  public static long eightBytes(byte[] bytes, int from, int end) {
    if (from + Long.BYTES <= end) {
      return (long) LONG.get(bytes, from);
    }
    long number = 0;
    for (int at = from; at < from + Long.BYTES; at++) {
      number = (number << Byte.SIZE) | (at < end ? bytes[at] & 0xff : 0);
    }
    return number;
  }

  /** The text of the key, or its bytes in hexadecimal if they are not printable text. */
  @Override
  public String toString() {
    String text = utf8();
    if (text == null || text.chars().anyMatch(Character::isISOControl)) {
      return "0x" + HexFormat.of().formatHex(bytes);
    }
    return text;
  }
}
