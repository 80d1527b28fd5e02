package io.varve.cluster;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Notices that a leader waits too long for the same entry. The detector counts checks instead of
 * measuring time, so a pause of the whole process does not count. Used by one thread.
 */
final class LeaderStallDetector {
  /** The slowest rate at which a working disk and network take an entry. */
  private static final long MIN_BYTES_PER_SECOND = 2 << 20;

  private final Duration checkPeriod;
  private @Nullable Pending pending;
  private Duration waited = Duration.ZERO;

  /**
   * The oldest work that a leader has not finished.
   *
   * @param term the term of the leader
   * @param position distinguishes this work from the next work: a revision, or an index of the log
   * @param bytes its size, or an upper bound
   */
  record Pending(long term, long position, long bytes) {}

  LeaderStallDetector(Duration checkPeriod) {
    this.checkPeriod = checkPeriod;
  }

  /**
   * Returns whether {@code now} has been pending for {@code limit}, plus the time that transferring
   * its bytes may take. To be called once in each check period, with null if nothing is pending.
   */
  boolean isStalled(@Nullable Pending now, Duration limit) {
    waited = now != null && now.equals(pending) ? waited.plus(checkPeriod) : Duration.ZERO;
    pending = now;
    return now != null
        && waited.compareTo(limit.plusMillis(now.bytes * 1000 / MIN_BYTES_PER_SECOND)) >= 0;
  }
}
