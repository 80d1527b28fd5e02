package io.varve.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The bytes stored under a key, with their content type and expiry. Immutable and thread-safe.
 *
 * <p>A transaction, its log record and the memtables share one array, which must not be changed.
 * The read cache, the log files and the SST files hold copies.
 *
 * <p>In commits and stored versions, a value may be a {@link #renewal}. Reads never return a
 * renewal.
 */
public final class Value {
  /** The longest content type, in characters. */
  public static final int MAX_CONTENT_TYPE_LENGTH = 255;

  /** The {@link #expiresAtMs} of a value that does not expire. */
  public static final long NEVER = 0;

  /**
   * A value without bytes and content type; also stands for the values that a keys-only scan leaves
   * out.
   */
  public static final Value EMPTY = new Value(new byte[0], null, NEVER, 0);

  private final byte[] bytes;
  private final @Nullable String contentType;
  private final long expiresAtMs;
  private final long renewedRevision;

  private Value(
      byte[] bytes, @Nullable String contentType, long expiresAtMs, long renewedRevision) {
    this.renewedRevision = renewedRevision;
    this.bytes = bytes;
    this.contentType = contentType;
    this.expiresAtMs = expiresAtMs;
  }

  /**
   * Returns a value that takes ownership of {@code bytes}; the array must not change afterwards.
   * Throws {@code MALFORMED_REQUEST} unless the content type can be stored, see {@link
   * #isContentType}.
   */
  public static Value wrap(byte[] bytes, @Nullable String contentType) {
    if (contentType != null && !isContentType(contentType)) {
      throw StoreErrors.malformed(
          "contentType",
          "A content type is printable ASCII of at most "
              + MAX_CONTENT_TYPE_LENGTH
              + " characters. Shorten it or leave it out.");
    }
    return new Value(bytes, contentType, NEVER, 0);
  }

  /**
   * Whether {@code text} is printable ASCII of at most {@link #MAX_CONTENT_TYPE_LENGTH} characters.
   */
  public static boolean isContentType(String text) {
    // No stream: this runs for each value that a scan reads.
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
        return false;
      }
    }
    return text.length() <= MAX_CONTENT_TYPE_LENGTH;
  }

  /** Returns a value with the UTF-8 bytes of {@code text} and no content type. */
  public static Value of(String text) {
    return new Value(text.getBytes(StandardCharsets.UTF_8), null, NEVER, 0);
  }

  /**
   * Returns a renewal, which stands for the value that the same key got at {@code renewedRevision},
   * but with another expiry. A renewal has neither bytes nor a content type of its own.
   */
  public static Value renewal(long renewedRevision, long expiresAtMs) {
    Invariant.check(renewedRevision > 0, "a renewal names a revision");
    return new Value(EMPTY.bytes, null, NEVER, renewedRevision).expiringAt(expiresAtMs);
  }

  public boolean isRenewal() {
    return renewedRevision != 0;
  }

  /** The revision of the version that has the bytes of this renewal; 0 for any other value. */
  public long renewedRevision() {
    return renewedRevision;
  }

  /**
   * Returns this value with another expiry. When the expiry is reached, the store deletes the key
   * unless the key was written again.
   *
   * @param expiresAtMs the expiry in milliseconds since 1970, 1 or more, or {@link #NEVER}
   */
  public Value expiringAt(long expiresAtMs) {
    Invariant.check(expiresAtMs >= NEVER, "an expiry is after 1970");
    return new Value(bytes, contentType, expiresAtMs, renewedRevision);
  }

  /** When the key expires, in milliseconds since 1970, or {@link #NEVER}. */
  public long expiresAtMs() {
    return expiresAtMs;
  }

  /**
   * Whether this value has expired at {@code timeMs}. No value has expired if {@code timeMs} is
   * {@link #NEVER}.
   */
  public boolean isExpiredAt(long timeMs) {
    return expiresAtMs != NEVER && expiresAtMs <= timeMs;
  }

  /** Whether this value equals {@code earlier}, except that it has a later expiry. */
  public boolean extendsExpiryOf(Value earlier) {
    return earlier.expiresAtMs != NEVER
        && expiresAtMs > earlier.expiresAtMs
        && earlier.expiringAt(expiresAtMs).equals(this);
  }

  /** Returns an empty value with the same expiry as this value. */
  public Value expiryOnly() {
    return expiresAtMs == NEVER ? EMPTY : EMPTY.expiringAt(expiresAtMs);
  }

  /** Number of bytes, 0 or more. */
  public int length() {
    return bytes.length;
  }

  /** The bytes themselves, shared and not copied: callers must not change them. */
  public byte[] array() {
    Invariant.check(!isRenewal(), "a renewal is resolved before its bytes are read");
    return bytes;
  }

  /** The content type given when the value was written, or null. */
  public @Nullable String contentType() {
    return contentType;
  }

  /** Returns these bytes decoded as UTF-8, or null if the bytes are not valid UTF-8. */
  public @Nullable String utf8() {
    return Key.utf8(array());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Value that
        && Arrays.equals(bytes, that.bytes)
        && Objects.equals(contentType, that.contentType)
        && expiresAtMs == that.expiresAtMs
        && renewedRevision == that.renewedRevision;
  }

  @Override
  public int hashCode() {
    return 31 * (31 * Arrays.hashCode(bytes) + Objects.hashCode(contentType))
        + Long.hashCode(expiresAtMs + renewedRevision);
  }

  /** Shows only the length: values must never reach a log or an error. */
  @Override
  public String toString() {
    return "Value[" + bytes.length + " bytes]";
  }
}
