package io.varve.client;

import java.time.Duration;

/**
 * Specifies how often the client tries a call, and how long the client pauses between attempts. The
 * pause doubles after each attempt. Each pause is shortened by a random amount of up to 50%, so
 * that clients that failed at the same time do not all retry at the same time. Immutable.
 *
 * @param attempts the maximum number of attempts, including the first attempt
 * @param firstPause the pause after the first attempt
 * @param longestPause the upper limit for a pause, unless the server asks for a longer pause
 * @param totalTime the time, measured from the first attempt, after which the client starts no
 *     further attempt
 */
public record RetryPolicy(
    int attempts, Duration firstPause, Duration longestPause, Duration totalTime) {
  /**
   * The default policy for calls: up to eight attempts within 45 seconds, with pauses that grow
   * from 50 ms to 2 seconds. The time exceeds the default request timeout, so that an attempt which
   * has timed out is repeated.
   */
  public static final RetryPolicy DEFAULT =
      new RetryPolicy(8, Duration.ofMillis(50), Duration.ofSeconds(2), Duration.ofSeconds(45));

  /**
   * The default policy for transaction conflicts: any number of attempts within one minute, with
   * pauses of 1 to 4 ms. The pauses stay short, because a transaction that waits longer than its
   * competitors might never get to commit.
   */
  public static final RetryPolicy CONFLICTS =
      new RetryPolicy(
          Integer.MAX_VALUE, Duration.ofMillis(1), Duration.ofMillis(4), Duration.ofMinutes(1));

  /** A policy that makes a single attempt and never retries. */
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

  /**
   * Returns a policy with unlimited attempts. The result has the pauses of this policy, or the
   * default pauses if this policy has no pauses.
   */
  public RetryPolicy endless() {
    RetryPolicy pauses = firstPause.isZero() ? DEFAULT : this;
    return new RetryPolicy(
        Integer.MAX_VALUE,
        pauses.firstPause,
        pauses.longestPause,
        Duration.ofNanos(Long.MAX_VALUE));
  }
}
