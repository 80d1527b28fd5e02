package io.varve.web.admin;

import io.swagger.v3.oas.annotations.media.Schema;
import io.varve.txn.event.TransactionRates;
import io.varve.web.openapi.Doc;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

@Schema(
    name = "TransactionRates",
    description = "The rates and durations of transactions in the last minute.")
record TransactionRatesJson(
    @Doc("The period that the numbers cover, in seconds: a minute, or less after a start.")
        @Doc.Example("60.5")
        double windowSeconds,
    @Doc("The number of ended transactions per second.") @Doc.Example("1204.5") double perSecond,
    @Doc("The number of committed transactions per second.") @Doc.Example("1180.2")
        double committedPerSecond,
    @Doc(
            "The share of transactions that were committed, from 0 to 1. Transactions that their"
                + " clients rolled back are not counted. The value is 1 if there were no"
                + " transactions.")
        @Doc.Example("0.997")
        double successRatio,
    @Doc("The median duration, in milliseconds; omitted if none was measured.") @Doc.Example("0.4")
        @Nullable Double p50Ms,
    @Doc("The 90th percentile of the duration, in milliseconds.") @Doc.Example("1.9")
        @Nullable Double p90Ms,
    @Doc("The 99th percentile of the duration, in milliseconds.") @Doc.Example("8.7")
        @Nullable Double p99Ms) {
  private static final double MILLION = TimeUnit.MILLISECONDS.toNanos(1);
  private static final double MS_PER_SECOND = 1000;

  static TransactionRatesJson of(TransactionRates rates) {
    return new TransactionRatesJson(
        rounded(rates.window().toMillis() / MS_PER_SECOND),
        rounded(rates.perSecond()),
        rounded(rates.committedPerSecond()),
        rounded(rates.successRatio()),
        ms(rates.p50()),
        ms(rates.p90()),
        ms(rates.p99()));
  }

  private static @Nullable Double ms(@Nullable Duration duration) {
    return duration == null ? null : rounded(duration.toNanos() / MILLION);
  }

  /** Rounds to a thousandth: more digits are noise. */
  private static double rounded(double value) {
    return Math.round(value * MS_PER_SECOND) / MS_PER_SECOND;
  }
}
