package io.varve.cli;

import io.varve.client.StorePoint;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses the value of every option of type {@link Instant}, {@link Duration} or {@link StorePoint}.
 */
final class TimeArgument {

  /** The accepted forms, for the help of an option. */
  static final String FORMS = "10m (ago; also s, h, d), 2026-12-01 or 2026-12-01T12:00:00Z";

  private static final Pattern AGE =
      Pattern.compile("(?=.)(?:(\\d{1,5})d)?(?:(\\d{1,6})h)?(?:(\\d{1,8})m)?(?:(\\d{1,9})s)?");

  private TimeArgument() {}

  /**
   * Parses an age such as {@code 10m} or {@code 1h30m}, a date, or a date with a time. A date
   * stands for the start of its day. Without an offset, the zone of {@code clock} applies.
   */
  static Instant parse(String text, Clock clock) {
    Matcher age = AGE.matcher(text);
    if (age.matches()) {
      return clock.instant().minus(duration(age));
    }
    try {
      return calendarTime(text.replace(' ', 'T'), clock);
    } catch (DateTimeException _) {
      throw new TypeConversionException("'" + text + "' is not a time. Write " + FORMS + '.');
    }
  }

  /** Parses a number as a revision, and anything else as a time. */
  static StorePoint parsePoint(String text, Clock clock) {
    return text.matches("\\d{1,18}")
        ? StorePoint.of(Long.parseLong(text))
        : StorePoint.of(parse(text, clock));
  }

  /** Parses a duration such as {@code 7d}, {@code 1h30m} or {@code PT30M}. */
  static Duration parseDuration(String text) {
    Matcher age = AGE.matcher(text);
    try {
      return age.matches() ? duration(age) : Duration.parse(text);
    } catch (DateTimeException _) {
      throw new TypeConversionException(
          "'" + text + "' is not a duration. Write 10m (also s, h, d) or PT10M.");
    }
  }

  private static Duration duration(Matcher age) {
    return Duration.ofDays(number(age, 1))
        .plusHours(number(age, 2))
        .plusMinutes(number(age, 3))
        .plusSeconds(number(age, 4));
  }

  private static long number(Matcher age, int group) {
    return age.group(group) == null ? 0 : Long.parseLong(age.group(group));
  }

  private static Instant calendarTime(String text, Clock clock) {
    if (!text.contains("T")) {
      return LocalDate.parse(text).atStartOfDay(clock.getZone()).toInstant();
    }
    TemporalAccessor time =
        DateTimeFormatter.ISO_DATE_TIME.parseBest(text, OffsetDateTime::from, LocalDateTime::from);
    return time instanceof OffsetDateTime exact
        ? exact.toInstant()
        : LocalDateTime.from(time).atZone(clock.getZone()).toInstant();
  }
}
