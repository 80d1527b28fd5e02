package io.varve.bench.soak;

import java.time.Duration;

/**
 * Holds one worker to its share of a rate. All workers have the same beat, so they still meet in
 * conflicts and in batches of commits. A worker that is late makes up for one second at most.
 */
final class RatePacer {
  private static final long SECOND_NANOS = Duration.ofSeconds(1).toNanos();

  private final long beatNanos;
  private long dueNanos;

  /** For {@code perSecond} operations of this worker; infinity means no waiting. */
  RatePacer(double perSecond, long startNanos) {
    this.beatNanos = (long) (SECOND_NANOS / perSecond);
    this.dueNanos = startNanos;
  }

  /** How long to wait before the next operation. */
  long nextWaitNanos(long nowNanos) {
    if (beatNanos == 0) {
      return 0;
    }
    long dropped = Math.max(0, nowNanos - dueNanos - SECOND_NANOS) / beatNanos;
    dueNanos += (1 + dropped) * beatNanos;
    return Math.max(0, dueNanos - nowNanos);
  }
}
