package io.varve.metrics;

import java.time.Duration;
import java.util.Arrays;

/** The bucket bounds that histograms of the same kind share, so that they are comparable. */
final class HistogramBounds {
  private HistogramBounds() {}

  /** Bounds for requests, transactions and their waits: half a millisecond to ten seconds. */
  static Duration[] ofRequests() {
    return millis(0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000);
  }

  /**
   * Bounds for phases of a commit, most of which are far shorter: ten microseconds to ten seconds.
   */
  static Duration[] ofPhases() {
    return millis(
        0.01, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000);
  }

  /** Bounds for jobs: a millisecond to an hour. */
  static Duration[] ofJobs() {
    return millis(1, 10, 100, 500, 1_000, 5_000, 15_000, 60_000, 300_000, 900_000, 3_600_000);
  }

  /** Bounds for counts, up to the maximum size of a transaction or a batch. */
  static double[] ofCounts() {
    return new double[] {1, 2, 4, 8, 16, 32, 64, 128, 512, 2_048, 10_000, 60_000};
  }

  /** Bounds for the bytes of a batch of commits: 256 bytes to 64 MiB. */
  static double[] ofBytes() {
    return new double[] {
      256, 1_024, 4_096, 16_384, 65_536, 262_144, 1_048_576, 4_194_304, 16_777_216, 67_108_864
    };
  }

  private static Duration[] millis(double... bounds) {
    return Arrays.stream(bounds)
        .mapToObj(ms -> Duration.ofNanos(Math.round(ms * 1e6)))
        .toArray(Duration[]::new);
  }
}
