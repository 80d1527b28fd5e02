package io.varve.log;

import java.time.Duration;

/**
 * How much of the log stays once it is flushed and pruned. It is trimmed when either is exceeded.
 *
 * @param keepAge how long a record stays
 * @param keepBytes bytes of records that stay
 */
public record LogRetention(Duration keepAge, long keepBytes) {
  /** Keeps no more than is needed. */
  public static final LogRetention NOTHING = new LogRetention(Duration.ZERO, 0);

  /** Returns a retention that is bounded by the same bytes, and not by age. */
  public LogRetention atAnyAge() {
    return new LogRetention(Duration.ofMillis(Long.MAX_VALUE), keepBytes);
  }
}
