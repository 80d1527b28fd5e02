package io.varve.clock;

import java.time.Duration;
import java.time.InstantSource;

/**
 * A period that the clock has skipped between two runs of a store, or in a step. Either the store
 * was down, or the clock is ahead by up to the length of this period. Data may be destroyed only if
 * it is due in both cases.
 *
 * @param sinceMs the last time at which the store is known to have run before
 * @param untilMs the time of the next start
 */
public record ClockGap(long sinceMs, long untilMs) {
  /** A gap that postpones nothing. */
  public static final ClockGap NONE = new ClockGap(0, 0);

  /** How long a gap is in doubt. */
  static final Duration DOUBT = Duration.ofDays(1);

  /**
   * How long a gap postpones the delete of a key, or a delayed job. The time is short because
   * watchers, caches and workers wait for these events after a real outage.
   */
  private static final Duration BRIEF_DOUBT = Duration.ofMinutes(10);

  /** Returns the gap that {@code clock} doubts at present, or {@link #NONE}. */
  public static ClockGap of(InstantSource clock) {
    return clock instanceof StoreClock store ? store.gap(DOUBT) : NONE;
  }

  /** Returns the gap that postpones expired keys and delayed jobs at present, or {@link #NONE}. */
  public static ClockGap brief(InstantSource clock) {
    return clock instanceof StoreClock store ? store.gap(BRIEF_DOUBT) : NONE;
  }

  boolean isInDoubt(Duration doubt, long nowMs) {
    return nowMs < untilMs + doubt.toMillis();
  }

  /** Returns what the clock would show at {@code timeMs} if it had not skipped this gap. */
  public long without(long timeMs) {
    return timeMs - (untilMs - sinceMs);
  }

  /** Returns the latest time that is {@code ageMs} old, whether or not this gap has passed. */
  public long ago(long ageMs, long nowMs) {
    long timeMs = nowMs - ageMs;
    return timeMs >= untilMs ? timeMs : without(timeMs);
  }

  /** Whether a deadline has passed, and not only because the clock has skipped it. */
  public boolean isDue(long deadlineMs, long nowMs) {
    return deadlineMs <= (deadlineMs > untilMs ? nowMs : without(nowMs));
  }
}
