package io.varve.mvcc.gc;

import io.varve.log.BackupPin;
import io.varve.log.CommitLog;
import io.varve.log.LogRetention;
import io.varve.model.Revision;
import io.varve.model.StoreId;
import io.varve.mvcc.read.LogPins;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Removes flushed files of the commit log.
 *
 * @param lowestHoldFrom returns the lowest held revision at or above its argument
 * @param backup keeps the log for a continuous backup; or null
 */
public record LogTrimmer(
    CommitLog log,
    LogRetention retention,
    LogPins pins,
    LongUnaryOperator lowestHoldFrom,
    StoreId storeId,
    @Nullable BackupPin backup) {
  void trim(LogTrimPolicy policy, long flushed, long oldEnough) {
    // A hold keeps the log from the record of its revision on, up to the size in the settings.
    long belowHolds = Math.min(flushed, lowestHoldFrom.applyAsLong(log.bounds().base()) - 1);
    switch (policy) {
      case BY_SETTINGS -> {
        trimBelow(Math.min(belowHolds, pins.lowest()), retention);
        trimBelow(Math.min(flushed, pins.lowest()), retention.atAnyAge());
      }
      case PRUNED -> trimBelow(Math.min(belowHolds, oldEnough), LogRetention.NOTHING);
      case FLUSHED -> trimBelow(flushed, LogRetention.NOTHING);
    }
  }

  private void trimBelow(long revision, LogRetention keep) {
    if (backup == null) {
      log.trimBelow(revision, keep);
    } else {
      backup.trim(storeId, log, revision, keep);
    }
  }

  boolean isTrimmedUpTo(long revision) {
    return log.bounds().base() >= revision;
  }

  /** The revision below which the log is trimmed; 0 if it never was. */
  Revision trimmedBelow() {
    long base = log.bounds().base();
    return new Revision(base == 0 ? 0 : base + 1);
  }
}
