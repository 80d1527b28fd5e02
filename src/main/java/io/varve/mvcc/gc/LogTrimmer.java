package io.varve.mvcc.gc;

import io.varve.log.CommitLog;
import io.varve.log.LogRetention;
import io.varve.model.Revision;
import io.varve.mvcc.read.LogPins;
import java.util.function.LongUnaryOperator;

/**
 * Removes flushed files of the commit log.
 *
 * @param lowestHoldFrom returns the lowest held revision at or above its argument
 */
public record LogTrimmer(
    CommitLog log, LogRetention retention, LogPins pins, LongUnaryOperator lowestHoldFrom) {
  void trim(LogTrimPolicy policy, long flushed, long oldEnough) {
    // A hold keeps the log from the record of its revision on, up to the size in the settings.
    long belowHolds = Math.min(flushed, lowestHoldFrom.applyAsLong(log.bounds().base()) - 1);
    switch (policy) {
      case BY_SETTINGS -> {
        log.trimBelow(Math.min(belowHolds, pins.lowest()), retention);
        log.trimBelow(Math.min(flushed, pins.lowest()), retention.atAnyAge());
      }
      case PRUNED -> log.trimBelow(Math.min(belowHolds, oldEnough), LogRetention.NOTHING);
      case FLUSHED -> log.trimBelow(flushed, LogRetention.NOTHING);
    }
  }

  /** The revision below which the log is trimmed; 0 if it never was. */
  Revision trimmedBelow() {
    long base = log.bounds().base();
    return new Revision(base == 0 ? 0 : base + 1);
  }
}
