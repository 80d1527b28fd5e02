package io.varve.client.queue;

import java.time.Duration;

/**
 * Specifies how often a job of a {@link VarveQueue} may fail, and how long the job waits after a
 * failure before it is delivered again. The delay doubles with each failure. A random amount of up
 * to 25% is added to each delay, so that jobs that failed at the same time are not all delivered
 * again at the same time. Immutable.
 *
 * @param attempts the number of failures after which a job becomes a dead letter; at least 1
 * @param firstDelay the delay after the first failure
 * @param longestDelay the upper limit for the delay; at most 7 days
 */
public record RedeliveryPolicy(int attempts, Duration firstDelay, Duration longestDelay) {
  private static final Duration LIMIT = Duration.ofDays(7);
  private static final int MAX_DOUBLINGS = 30;

  /**
   * The default policy: ten attempts, with delays that grow from 1 second to 5 minutes. With this
   * policy, a job that keeps failing becomes a dead letter after eight minutes at the earliest.
   */
  public static final RedeliveryPolicy DEFAULT =
      new RedeliveryPolicy(10, Duration.ofSeconds(1), Duration.ofMinutes(5));

  public RedeliveryPolicy {
    if (attempts < 1) {
      throw new IllegalArgumentException("A job needs at least 1 attempt, not " + attempts + '.');
    }
    if (firstDelay.isNegative()
        || longestDelay.compareTo(firstDelay) < 0
        || longestDelay.compareTo(LIMIT) > 0) {
      throw new IllegalArgumentException(
          ("The first delay (%s) must not be negative or exceed the longest delay (%s),"
                  + " which must be at most 7 days.")
              .formatted(firstDelay, longestDelay));
    }
  }

  /** Returns the delay after failure number {@code failures}; {@code random} is from 0 to 1. */
  Duration delay(long failures, double random) {
    long doubledMs = firstDelay.toMillis() << Math.min(failures - 1, MAX_DOUBLINGS);
    return Duration.ofMillis(
        Math.min(Math.round(doubledMs * (1 + random / 4)), longestDelay.toMillis()));
  }
}
