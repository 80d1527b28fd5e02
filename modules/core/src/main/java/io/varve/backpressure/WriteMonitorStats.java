package io.varve.backpressure;

import io.varve.backpressure.WriteRules.Alarm;
import io.varve.backpressure.WriteRules.Reading;
import io.varve.backpressure.WriteRules.Verdict;

/**
 * The findings of the write monitor.
 *
 * @param verdict which writes are admitted, and why the other writes are refused
 * @param reading the readings on which the verdict is based
 * @param reserveBytes the space of the disk that must stay free
 * @param maxStoreBytes the size that the store may reach; 0 for no limit
 * @param excessBytes see {@link WriteRules#excessBytes}
 */
public record WriteMonitorStats(
    Verdict verdict, Reading reading, long reserveBytes, long maxStoreBytes, long excessBytes) {
  /** The findings before the first run. */
  public static final WriteMonitorStats NONE =
      new WriteMonitorStats(Verdict.OK, new Reading(0, 0, 0, 0, 0, 0, 0, 0), 0, 0, 0);

  /**
   * Whether the alarm or the admitted writes differ from those of {@code before}, or prune has
   * become a further cause of a stall.
   */
  public boolean hasChangedSince(WriteMonitorStats before) {
    return verdict.alarm() != before.verdict.alarm()
        || verdict.policy().admitted() != before.verdict.policy().admitted()
        || (verdict.alarm() == Alarm.STALL
            && reading.isPruneBehind()
            && !before.reading.isPruneBehind());
  }
}
