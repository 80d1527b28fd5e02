package io.varve.web.limits;

import java.util.concurrent.TimeUnit;

/** An exponentially weighted moving average (EWMA) of durations. Thread-safe. */
final class Ewma {
  /** The inverse of the weight of a new sample. */
  private static final int SMOOTHING = 16;

  private static final long MAX_RETRY_MS = 60_000;

  /** The mean. It is written without a lock, because a lost update hardly changes it. */
  private volatile long nanos;

  void record(long latestNanos) {
    long mean = nanos;
    nanos = mean + (latestNanos - mean) / SMOOTHING;
  }

  /**
   * Returns when to retry, in milliseconds: after the time that {@code queued} calls take if {@code
   * running} of them run at a time.
   */
  long retryMs(int queued, int running) {
    return Math.clamp(TimeUnit.NANOSECONDS.toMillis(nanos / running * queued), 1, MAX_RETRY_MS);
  }
}
