package io.varve.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.TypeConversionException;

final class TimeArgumentTest {

  private static final Clock BERLIN =
      Clock.fixed(Instant.parse("2026-12-10T12:00:00Z"), ZoneId.of("Europe/Berlin"));

  @ParameterizedTest
  @CsvSource({
    "0s, 2026-12-10T12:00:00Z",
    "10m, 2026-12-10T11:50:00Z",
    "10 minutes ago, 2026-12-10T11:50:00Z",
    "PT10M, 2026-12-10T11:50:00Z",
    "1w, 2026-12-03T12:00:00Z",
    "1.5h, 2026-12-10T10:30:00Z",
    "1m 500ms, 2026-12-10T11:58:59.500Z",
    "1d2h3m4s, 2026-12-09T09:56:56Z",
    "2026-12-01, 2026-11-30T23:00:00Z",
    "2026-07-01T08:30, 2026-07-01T06:30:00Z",
    "2026-07-01 08:30:15, 2026-07-01T06:30:15Z",
    "2026-12-01T08:30:00.123Z, 2026-12-01T08:30:00.123Z",
    "2026-12-01T08:30:00-05:00, 2026-12-01T13:30:00Z"
  })
  void parse_ageLocalDateOrInstant_isAccepted(String text, Instant expected) {
    assertThat(TimeArgument.parse(text, BERLIN)).isEqualTo(expected);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "10", "-10m", "10x", "1m1h", "2026-02-30", "99999999999999999999d"})
  void parse_invalidText_listsTheAcceptedForms(String text) {
    assertThatThrownBy(() -> TimeArgument.parse(text, BERLIN))
        .isInstanceOf(TypeConversionException.class)
        .hasMessageContaining(TimeArgument.FORMS);
  }

  @Test
  void parseDuration_acceptsShortAndIso8601Formats() {
    assertThat(TimeArgument.parseDuration("7d")).isEqualTo(Duration.ofDays(7));
    assertThat(TimeArgument.parseDuration("PT0.5S")).isEqualTo(Duration.ofMillis(500));
    assertThatThrownBy(() -> TimeArgument.parseDuration("a week"))
        .hasMessageContaining("Write 10m");
  }
}
