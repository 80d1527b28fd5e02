package io.varve.metrics;

import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A histogram of all durations that were recorded since its creation. Thread-safe. */
final class DurationHistogram {
  /** The upper bounds in ascending order. The last bound is above any duration. */
  private final long[] boundNanos;

  /** The count of each bucket, which is not cumulative. */
  private final LongAdder[] counts;

  DurationHistogram(Duration... bounds) {
    LongStream finite = Arrays.stream(bounds).mapToLong(Duration::toNanos);
    this.boundNanos = LongStream.concat(finite, LongStream.of(Long.MAX_VALUE)).toArray();
    this.counts =
        Stream.generate(LongAdder::new).limit(boundNanos.length).toArray(LongAdder[]::new);
  }

  void add(long nanos) {
    int found = Arrays.binarySearch(boundNanos, nanos);
    counts[found < 0 ? -found - 1 : found].increment();
  }

  HistogramSnapshot read() {
    long[] atOrBelow = new long[counts.length];
    long sum = 0;
    for (int i = 0; i < counts.length; i++) {
      sum += counts[i].sum();
      atOrBelow[i] = sum;
    }
    return new HistogramSnapshot(boundNanos, atOrBelow);
  }
}
