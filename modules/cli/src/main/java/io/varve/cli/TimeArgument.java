package io.varve.cli;

import io.varve.client.history.HistoryPoint;
import java.math.BigDecimal;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses the value of every option of type {@link Instant}, {@link Duration} or {@link
 * HistoryPoint}.
 */
final class TimeArgument {

  /** The accepted forms, for the help of an option. */
  static final String FORMS = "10m (ago; also s, h, d, w), 2026-12-01 or 2026-12-01T12:00:00Z";

  /** The units of a duration, from the largest to the smallest. */
  private static final List<Unit> UNITS =
      List.of(
          new Unit("w|weeks?", Duration.ofDays(7)),
          new Unit("d|days?", Duration.ofDays(1)),
          new Unit("h|hrs?|hours?", Duration.ofHours(1)),
          new Unit("m|mins?|minutes?", Duration.ofMinutes(1)),
          new Unit("s|secs?|seconds?", Duration.ofSeconds(1)),
          new Unit("ms", Duration.ofMillis(1)));

  private record Unit(String names, Duration length) {}

  /** Matches a duration. The pattern has one capturing group for the amount of each unit. */
  private static final Pattern DURATION =
      Pattern.compile(
          UNITS.stream()
              .map(unit -> "(?:(\\d{1,9}(?:\\.\\d{1,9})?) ?(?:" + unit.names + ") ?)?")
              .collect(Collectors.joining("", "(?=.)", "")));

  private TimeArgument() {}

  /**
   * Parses an age such as {@code 10m} or {@code 1h30m}, a date, or a date with a time. A date
   * stands for the start of its day. Without an offset, the zone of {@code clock} applies.
   */
  static Instant parse(String text, Clock clock) {
    Duration age = duration(text.replaceFirst(" ago$", ""));
    try {
      return age == null ? calendarTime(text.replace(' ', 'T'), clock) : clock.instant().minus(age);
    } catch (DateTimeException _) {
      throw new TypeConversionException("'" + text + "' is not a time. Write " + FORMS + '.');
    }
  }

  /** Parses a number as a revision, and anything else as a time. */
  static HistoryPoint parsePoint(String text, Clock clock) {
    if (HistoryPoint.AtTag.isValid(text) && duration(text) == null) {
      return HistoryPoint.ofTag(text);
    }
    return text.matches("\\d{1,18}")
        ? HistoryPoint.of(Long.parseLong(text))
        : HistoryPoint.of(parse(text, clock));
  }

  /** Parses a duration such as {@code 500ms}, {@code 1h30m}, {@code 1.5 days} or {@code PT30M}. */
  static Duration parseDuration(String text) {
    Duration duration = duration(text);
    if (duration == null) {
      throw new TypeConversionException(
          "'" + text + "' is not a duration. Write 10m or 1h30m; the units are ms, s, m, h, d, w.");
    }
    return duration;
  }

  /** Returns null if the text is not a duration. */
  private static @Nullable Duration duration(String text) {
    Matcher amounts = DURATION.matcher(text);
    if (!amounts.matches()) {
      try {
        return Duration.parse(text);
      } catch (DateTimeException _) {
        return null;
      }
    }
    Duration sum = Duration.ZERO;
    int group = 1;
    for (Unit unit : UNITS) {
      String amount = amounts.group(group++);
      if (amount != null) {
        BigDecimal unitMs = BigDecimal.valueOf(unit.length.toMillis());
        sum = sum.plusMillis(new BigDecimal(amount).multiply(unitMs).longValue());
      }
    }
    return sum;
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
