package io.varve.bench.http;

import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/** What one connection has seen in the time that is measured. Used by one thread at a time. */
final class ConnectionStatistics {
  private static final long LONGEST_NANOS = 120 * MeasurementWindow.NANOS_PER_SECOND;
  private static final int DIGITS = 3;

  private final MeasurementWindow window;

  /** Service times of good responses, in nanoseconds. */
  private final Histogram serviceTimes = newHistogram();

  /** Responses that were not good, and how often, by what was wrong with them. */
  private final Map<String, Long> failures = new TreeMap<>();

  private long goodInTime;

  ConnectionStatistics(MeasurementWindow window) {
    this.window = window;
  }

  static Histogram newHistogram() {
    return new Histogram(1, LONGEST_NANOS, DIGITS);
  }

  /**
   * Counts a good response. All requests sent in the window go into the percentiles, also those
   * whose response came after it; only those completed within it count for the throughput.
   */
  void good(long sentNanos, long receivedNanos) {
    if (window.hasBegun(sentNanos)) {
      serviceTimes.recordValue(Math.clamp(receivedNanos - sentNanos, 1, LONGEST_NANOS));
      if (!window.isOver(receivedNanos)) {
        goodInTime++;
      }
    }
  }

  /** Counts whatever went wrong, also while warming up: a broken run must not look whole. */
  void failed(String how) {
    failures.merge(how, 1L, Long::sum);
  }

  Histogram serviceTimes() {
    return serviceTimes;
  }

  Map<String, Long> failures() {
    return failures;
  }

  long goodInTime() {
    return goodInTime;
  }
}
