package io.varve.client;

import java.time.Duration;

/**
 * How often a call is tried, and how long the pauses are. The pause doubles with each attempt. A
 * random part of it, up to half, is left out, so that clients that failed together do not return
 * together.
 *
 * @param attempts the maximum number of attempts, the first included
 * @param firstPause the pause after the first attempt
 * @param longestPause the longest pause, unless the server asks for more
 * @param totalTime the time after the first attempt at which no further one is begun
 */
public record RetryPolicy(
    int attempts, Duration firstPause, Duration longestPause, Duration totalTime) {
  /** Eight attempts within half a minute, 50 ms to 2 s apart. */
  public static final RetryPolicy DEFAULT =
      new RetryPolicy(8, Duration.ofMillis(50), Duration.ofSeconds(2), Duration.ofSeconds(30));

  /**
   * Any number of attempts within a minute, 1 to 4 ms apart: the default for conflicts. The pauses
   * stay short, because a transaction that waits longer than its rivals starves.
   */
  public static final RetryPolicy CONFLICTS =
      new RetryPolicy(
          Integer.MAX_VALUE, Duration.ofMillis(1), Duration.ofMillis(4), Duration.ofMinutes(1));

  /** A single attempt. */
  public static final RetryPolicy NONE =
      new RetryPolicy(1, Duration.ZERO, Duration.ZERO, Duration.ZERO);

  public RetryPolicy {
    if (attempts < 1) {
      throw new IllegalArgumentException("attempts must be at least 1: " + attempts);
    }
    if (firstPause.isNegative() || totalTime.isNegative()) {
      throw new IllegalArgumentException("firstPause and totalTime must not be negative");
    }
    if (longestPause.compareTo(firstPause) < 0) {
      throw new IllegalArgumentException("longestPause must not be less than firstPause");
    }
  }

  /** Retries without end, with the pauses of this policy, or the default ones if it has none. */
  RetryPolicy endless() {
    RetryPolicy pauses = firstPause.isZero() ? DEFAULT : this;
    return new RetryPolicy(
        Integer.MAX_VALUE,
        pauses.firstPause,
        pauses.longestPause,
        Duration.ofNanos(Long.MAX_VALUE));
  }
}
