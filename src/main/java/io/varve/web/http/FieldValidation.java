package io.varve.web.http;

import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;

/** Validates fields that several bodies and queries have. Errors are MALFORMED_REQUEST. */
public final class FieldValidation {
  /** The maximum length of a label, in characters. */
  public static final int MAX_LABEL_LENGTH = 128;

  /** The prefix of the store's own labels. */
  private static final String RESERVED = "varve.";

  /** The longest duration, which does not overflow in nanoseconds or when added to a clock. */
  public static final Duration MAX_DURATION = Duration.ofDays(100 * 365);

  private static final Instant YEAR_10000 = Instant.parse("+10000-01-01T00:00:00Z");

  private FieldValidation() {}

  /** Returns the label, which may be null. Refuses a label that is too long or reserved. */
  public static @Nullable String label(@Nullable String label) {
    if (label != null && label.length() > MAX_LABEL_LENGTH) {
      throw StoreErrors.malformed(
          "label", "This must not be longer than " + MAX_LABEL_LENGTH + " characters.");
    }
    if (label != null && label.startsWith(RESERVED)) {
      throw StoreErrors.malformed(
          "label", "Labels that begin with " + RESERVED + " are reserved. Use another one.");
    }
    return label;
  }

  /** Returns the revision with this number; errors name {@code field}. */
  public static Revision revision(String field, long number) {
    if (number < 0 || number > Revision.MAX_VALUE) {
      throw StoreErrors.malformed(field, "A revision is 0 to 2^53 - 1.");
    }
    return new Revision(number);
  }

  /** Parses a duration from 0 to {@link #MAX_DURATION}, in ISO 8601; errors name {@code field}. */
  public static Duration duration(String field, String text, String example) {
    Duration duration;
    try {
      duration = Duration.parse(text);
    } catch (DateTimeException | ArithmeticException _) {
      duration = null;
    }
    if (duration == null || duration.isNegative()) {
      throw StoreErrors.malformed(field, "This must be a duration such as " + example + ".");
    }
    if (duration.compareTo(MAX_DURATION) > 0) {
      throw StoreErrors.malformed(field, "This must be at most 100 years.");
    }
    return duration;
  }

  /** Parses a time in RFC 3339, from 1970 to 9999; errors name {@code field}. */
  public static Instant time(String field, String text) {
    Instant time;
    try {
      time = OffsetDateTime.parse(text).toInstant();
    } catch (DateTimeException _) {
      throw StoreErrors.malformed(field, "This must be a time such as 2026-01-01T00:00:00Z.");
    }
    if (time.isBefore(Instant.EPOCH) || !time.isBefore(YEAR_10000)) {
      throw StoreErrors.malformed(field, "This must lie in the years 1970 to 9999.");
    }
    return time;
  }
}
