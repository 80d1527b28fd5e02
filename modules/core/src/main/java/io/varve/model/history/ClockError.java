package io.varve.model.history;

/**
 * A period whose times cannot be turned into revisions. The store was started with a clock behind
 * its newest commit, so the commits after the period's start may have been made at any time in the
 * period.
 *
 * @param sinceMs the time of the last commit that was not ahead of the clock, in ms since 1970
 * @param untilMs the time of the newest commit; later commits got this same time until the clock
 *     had caught up
 */
public record ClockError(long sinceMs, long untilMs) {
  /** Whether the state at this time is unknown. The states at both ends are known. */
  public boolean contains(long timeMs) {
    return sinceMs < timeMs && timeMs < untilMs;
  }
}
