package io.varve.metrics;

import io.varve.txn.event.TransactionOutcome;
import java.util.EnumMap;
import java.util.Map;

/**
 * Counts of finished transactions, since the start or between two moments, and the durations of the
 * transactions that were timed.
 */
record TransactionCounts(Map<TransactionOutcome, Long> byOutcome, HistogramSnapshot durations) {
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
    return new TransactionCounts(more, durations.since(earlier.durations));
  }
}
