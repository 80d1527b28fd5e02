package io.varve.metrics;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The numbers of durations at or below each of several bounds.
 *
 * @param boundNanos the bounds in ascending order; the last one is above any duration
 * @param counts the number of durations at or below each bound
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record HistogramSnapshot(long[] boundNanos, long[] counts) {
  /** Returns the counts since {@code earlier}, which must have the same bounds. */
  HistogramSnapshot since(HistogramSnapshot earlier) {
    long[] more = counts.clone();
    for (int i = 0; i < more.length; i++) {
      more[i] -= earlier.counts[i];
    }
    return new HistogramSnapshot(boundNanos, more);
  }

  /**
   * Returns the duration that this fraction of all durations does not exceed, or null if the
   * histogram is empty. Durations are assumed to be spread evenly within a bucket, as in {@code
   * histogram_quantile} of Prometheus. A result above the last finite bound is reported as that
   * bound.
   */
  @Nullable Duration quantile(double part) {
    int last = counts.length - 1;
    if (counts[last] == 0) {
      return null;
    }
    double rank = part * counts[last];
    long lower = 0;
    long below = 0;
    for (int i = 0; i < last; i++) {
      if (counts[i] >= rank && counts[i] > below) {
        double share = (rank - below) / (counts[i] - below);
        return Duration.ofNanos(lower + Math.round((boundNanos[i] - lower) * share));
      }
      lower = boundNanos[i];
      below = counts[i];
    }
    return Duration.ofNanos(lower);
  }
}
