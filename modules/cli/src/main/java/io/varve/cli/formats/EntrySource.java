package io.varve.cli.formats;

import io.varve.client.VarveKey;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the entries of an input in one format. A source throws if the input has unknown fields,
 * lacks required fields, or is incomplete.
 */
public interface EntrySource {
  Duration MAX_TTL = Duration.ofDays(100 * 365);
  int MAX_TYPE_LENGTH = 255;
  Pattern BARE_OFFSET = Pattern.compile("[-+]\\d\\d(?=\\d\\d$)");

  /** Returns the next entry, or null at the end of a complete input. */
  VarveOperation.@Nullable Put next() throws IOException;

  /** Reads the entries lazily. */
  default Stream<VarveOperation.Put> stream() {
    return Stream.generate(this::tryNext).takeWhile(Optional::isPresent).map(Optional::orElseThrow);
  }

  private Optional<VarveOperation.Put> tryNext() {
    try {
      return Optional.ofNullable(next());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the put operation for an exported entry. The content type and the expiry are null if
   * the entry does not have them. Throws for a content type that a server refuses.
   */
  static VarveOperation.Put put(
      byte[] key, byte[] value, @Nullable String contentType, @Nullable String expiresAt) {
    StrictJsonReader.require(
        contentType == null || isContentType(contentType),
        "its content type is not printable ASCII of at most 255 characters.");
    Instant expiry = expiresAt == null ? null : instant(expiresAt);
    return new VarveOperation.Put(
        VarveKey.of(key), VarveValue.of(value, contentType).expiringAt(expiry));
  }

  /** Also takes {@code 2030-01-31 12:00:00+0100}, as pandas and databases write a time. */
  private static Instant instant(String text) {
    return Instant.parse(BARE_OFFSET.matcher(text.replace(' ', 'T')).replaceFirst("$0:"));
  }

  /** Throws if a server would refuse the expiry of an entry at the time {@code now}. */
  static void checkExpiry(VarveOperation.Put entry, Instant now) {
    Instant expiry = entry.value().expiresAt().orElse(now);
    StrictJsonReader.require(
        expiry.isBefore(now.plus(MAX_TTL)) && !expiry.isBefore(Instant.ofEpochMilli(1)),
        "its expiry must lie after 1970 and within 100 years.");
  }

  private static boolean isContentType(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
        return false;
      }
    }
    return text.length() <= MAX_TYPE_LENGTH;
  }
}
