package io.varve.metrics;

import io.varve.txn.event.TransactionOutcome;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/**
 * Counts of finished transactions, since the start or between two moments, and the durations of the
 * transactions that were timed.
 */
record TransactionCounts(Map<TransactionOutcome, Long> byOutcome, Histogram durations) {
  /** The significant digits of a percentile. */
  static final int DIGITS = 2;

  long of(TransactionOutcome outcome) {
    return byOutcome.getOrDefault(outcome, 0L);
  }

  long all() {
    return byOutcome.values().stream().mapToLong(Long::longValue).sum();
  }

  /** Returns the share of committed transactions, ignoring aborted ones; 1 if there are none. */
  double successRatio() {
    long tried = all() - of(TransactionOutcome.ABORTED);
    return tried == 0 ? 1 : (double) of(TransactionOutcome.COMMITTED) / tried;
  }

  TransactionCounts since(TransactionCounts earlier) {
    Map<TransactionOutcome, Long> more = new EnumMap<>(TransactionOutcome.class);
    byOutcome.forEach((outcome, count) -> more.put(outcome, count - earlier.of(outcome)));
    Histogram later = durations.copy();
    later.subtract(earlier.durations);
    return new TransactionCounts(more, later);
  }

  /** Returns a percentile of the durations, or null if no transaction was timed. */
  @Nullable Duration percentile(double percent) {
    if (durations.getTotalCount() == 0) {
      return null;
    }
    long nanos = durations.medianEquivalentValue(durations.getValueAtPercentile(percent));
    return Duration.ofNanos(new BigDecimal(nanos, new MathContext(DIGITS)).longValue());
  }
}
