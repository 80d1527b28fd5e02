package io.varve.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A value: bytes with a content type. A value that was stored without one has {@link
 * #OCTET_STREAM}. Immutable.
 */
public final class VarveValue {
  /** The content type of values that were stored without one. */
  public static final String OCTET_STREAM = "application/octet-stream";

  private static final String TEXT = "text/plain;charset=UTF-8";
  private static final String JSON = "application/json";

  private final byte[] bytes;

  /** Null for a value without a content type. */
  private final @Nullable String contentType;

  /** An instant, a duration from when it is written, or null. */
  private final @Nullable Object expires;

  private VarveValue(byte[] bytes, @Nullable String contentType, @Nullable Object expires) {
    this.bytes = bytes;
    this.contentType = contentType;
    this.expires = expires;
  }

  /** A text, stored as UTF-8 under {@code text/plain}. */
  public static VarveValue text(String text) {
    return new VarveValue(Utf8.encode(text), TEXT, null);
  }

  /** A JSON text, stored as UTF-8 under {@code application/json}. It is not checked. */
  public static VarveValue json(String json) {
    return new VarveValue(Utf8.encode(json), JSON, null);
  }

  /** These bytes, which are copied, without a content type. */
  public static VarveValue of(byte[] bytes) {
    return wrap(bytes.clone(), null);
  }

  /**
   * Creates a value from an array that is not copied, and that the caller must not change any more.
   */
  static VarveValue wrap(byte[] bytes, @Nullable String contentType) {
    return new VarveValue(bytes, contentType, null);
  }

  /** Returns a copy with another content type, such as {@code image/png}. */
  public VarveValue as(String newContentType) {
    return new VarveValue(bytes, newContentType, expires);
  }

  /** Returns a copy that expires: the store deletes its key {@code ttl} after the write. */
  public VarveValue expiringAfter(Duration ttl) {
    return new VarveValue(bytes, contentType, ttl);
  }

  /** Returns a copy whose key the store deletes at this time; null to keep it. */
  public VarveValue expiringAt(@Nullable Instant time) {
    return new VarveValue(bytes, contentType, time);
  }

  /** When the store deletes the key; empty if it does not, or if that is not known yet. */
  public Optional<Instant> expiresAt() {
    return expires instanceof Instant time ? Optional.of(time) : Optional.empty();
  }

  /** The duration given to {@link #expiringAfter}, or null. */
  @Nullable Duration ttl() {
    return expires instanceof Duration ttl ? ttl : null;
  }

  /** A copy of the bytes. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /** The number of bytes. */
  public int length() {
    return bytes.length;
  }

  /** The content type of the bytes; {@link #OCTET_STREAM} if none was declared. */
  public String contentType() {
    return contentType == null ? OCTET_STREAM : contentType;
  }

  /**
   * The content type that the value was given; empty if it has none. {@link EntryReader#get} reads
   * raw bytes, and so reports a declared {@link #OCTET_STREAM} as none.
   */
  public Optional<String> declaredContentType() {
    return Optional.ofNullable(contentType);
  }

  /**
   * The value as text, whatever its content type.
   *
   * @throws IllegalStateException if it is not UTF-8
   */
  public String text() {
    String text = Utf8.decode(bytes);
    if (text == null) {
      throw new IllegalStateException("The value is not UTF-8; use bytes().");
    }
    return text;
  }

  /** The bytes themselves, which must not be changed. */
  byte[] array() {
    return bytes;
  }

  /** Whether a content type was declared. */
  boolean hasContentType() {
    return contentType != null;
  }

  /** Compares bytes and content type, but not the expiry. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof VarveValue that
        && Arrays.equals(bytes, that.bytes)
        && contentType().equals(that.contentType());
  }

  @Override
  public int hashCode() {
    return 31 * Arrays.hashCode(bytes) + contentType().hashCode();
  }

  /** The size and the content type: values do not belong in a log. */
  @Override
  public String toString() {
    return "VarveValue[" + bytes.length + " bytes, " + contentType() + "]";
  }
}
