package io.varve.txn.event;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The rates and durations of recent transactions.
 *
 * @param window the period measured; shorter than requested right after a start
 * @param perSecond transactions that ended, per second
 * @param committedPerSecond transactions that were committed, per second
 * @param successRatio share of committed transactions among the transactions that were not rolled
 *     back by their owners; 1 if there were none
 * @param p50 the median duration, as precise as the buckets of the histogram; null, like the other
 *     percentiles, if no transaction was timed
 * @param p90 the 90th percentile of the durations
 * @param p99 the 99th percentile of the durations
 */
public record TransactionRates(
    Duration window,
    double perSecond,
    double committedPerSecond,
    double successRatio,
    @Nullable Duration p50,
    @Nullable Duration p90,
    @Nullable Duration p99) {
  /** The rates before any transaction was counted. */
  public static final TransactionRates NONE =
      new TransactionRates(Duration.ZERO, 0, 0, 1, null, null, null);
}
