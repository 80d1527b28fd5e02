package io.varve.client;

import io.varve.client.internal.Utf8;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The value of an entry, which consists of bytes, a content type and an optional expiry. A value
 * that was stored without a content type reports the type {@link #OCTET_STREAM}. Immutable.
 */
public final class VarveValue {
  /** The content type that is reported for a value that was stored without a content type. */
  public static final String OCTET_STREAM = "application/octet-stream";

  private static final String TEXT = "text/plain;charset=UTF-8";
  private static final String JSON = "application/json";

  private final byte[] bytes;

  /** The declared content type, or null if the value has no content type. */
  private final @Nullable String contentType;

  /**
   * The expiry: an {@link Instant}, a {@link Duration} that starts at the write, or null for no
   * expiry.
   */
  private final @Nullable Object expires;

  private VarveValue(byte[] bytes, @Nullable String contentType, @Nullable Object expires) {
    this.bytes = bytes;
    this.contentType = contentType;
    this.expires = expires;
  }

  /**
   * Returns a value that contains the UTF-8 bytes of {@code text}, with the content type {@code
   * text/plain}.
   */
  public static VarveValue text(String text) {
    return new VarveValue(Utf8.encode(text), TEXT, null);
  }

  /**
   * Returns a value that contains the UTF-8 bytes of {@code json}, with the content type {@code
   * application/json}. This method does not check that the text is valid JSON.
   */
  public static VarveValue json(String json) {
    return new VarveValue(Utf8.encode(json), JSON, null);
  }

  /** Returns a value that contains a copy of the given bytes, and has no content type. */
  public static VarveValue of(byte[] bytes) {
    return of(bytes, null);
  }

  /** Returns a value that contains a copy of the given bytes. {@code contentType} may be null. */
  public static VarveValue of(byte[] bytes, @Nullable String contentType) {
    return new VarveValue(bytes.clone(), contentType, null);
  }

  /** Takes an array over, without copying it. */
  static VarveValue wrap(byte[] bytes, @Nullable String contentType) {
    return new VarveValue(bytes, contentType, null);
  }

  /** Returns a copy of this value with the given content type, such as {@code image/png}. */
  public VarveValue as(String newContentType) {
    return new VarveValue(bytes, newContentType, expires);
  }

  /**
   * Returns a copy of this value with a time to live. After you write the copy to a key, the store
   * deletes the key when {@code ttl} has passed.
   */
  public VarveValue expiringAfter(Duration ttl) {
    return new VarveValue(bytes, contentType, ttl);
  }

  /**
   * Returns a copy of this value with an expiry time. After you write the copy to a key, the store
   * deletes the key at that time. If {@code time} is null, the key does not expire.
   */
  public VarveValue expiringAt(@Nullable Instant time) {
    return new VarveValue(bytes, contentType, time);
  }

  /**
   * Returns the time at which the store deletes the key. The result is empty if the key does not
   * expire. The result is also empty for a value from {@link #expiringAfter}, because its expiry
   * time is determined only when the value is written.
   */
  public Optional<Instant> expiresAt() {
    return expires instanceof Instant time ? Optional.of(time) : Optional.empty();
  }

  /** Returns the duration that was given to {@link #expiringAfter}, or an empty result. */
  public Optional<Duration> ttl() {
    return expires instanceof Duration ttl ? Optional.of(ttl) : Optional.empty();
  }

  /** Returns a copy of the bytes of the value. */
  public byte[] bytes() {
    return bytes.clone();
  }

  /** Returns the size of the value in bytes. */
  public int length() {
    return bytes.length;
  }

  /**
   * Returns the content type of the value, or {@link #OCTET_STREAM} if no content type was
   * declared.
   */
  public String contentType() {
    return contentType == null ? OCTET_STREAM : contentType;
  }

  /**
   * Returns the content type that was declared for the value, or an empty result if no content type
   * was declared. For a value that {@link EntryReader#get} has read, the result is also empty if
   * the declared type is {@link #OCTET_STREAM}, because a raw HTTP response does not distinguish
   * the two cases.
   */
  public Optional<String> declaredContentType() {
    return Optional.ofNullable(contentType);
  }

  /**
   * Decodes the value as UTF-8 text, regardless of its content type.
   *
   * @throws IllegalStateException if the value is not valid UTF-8
   */
  public String text() {
    String text = Utf8.decode(bytes);
    if (text == null) {
      throw new IllegalStateException("The value is not UTF-8; use bytes().");
    }
    return text;
  }

  /**
   * Returns true if {@code other} is a value with the same bytes and the same content type. The
   * expiry is ignored.
   */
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

  /**
   * Returns the size and the content type. The bytes are omitted, so that stored data does not end
   * up in a log.
   */
  @Override
  public String toString() {
    return "VarveValue[" + bytes.length + " bytes, " + contentType() + "]";
  }
}
