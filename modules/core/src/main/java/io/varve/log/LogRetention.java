package io.varve.log;

import java.time.Duration;

/**
 * How much of the log is kept after its records are flushed and pruned. The log is trimmed when
 * either limit is exceeded.
 *
 * @param keepAge how long a record stays
 * @param keepBytes bytes of records that stay
 */
public record LogRetention(Duration keepAge, long keepBytes) {
  /** Keeps only the records that the store still needs. */
  public static final LogRetention NOTHING = new LogRetention(Duration.ZERO, 0);

  /** Returns a retention that is bounded by the same bytes, and not by age. */
  public LogRetention atAnyAge() {
    return new LogRetention(Duration.ofMillis(Long.MAX_VALUE), keepBytes);
  }
}
