package io.varve.mvcc.holds;

import java.time.Duration;

/**
 * The limits of holds.
 *
 * @param maxCount most holds at a time
 * @param maxTtl longest time that a hold lasts without renewal
 */
public record HoldLimits(int maxCount, Duration maxTtl) {
  /**
   * The default limits, which suffice for concurrent backups and analyses, and let forgotten holds
   * expire soon.
   */
  public static final HoldLimits DEFAULTS = new HoldLimits(100, Duration.ofDays(7));
}
