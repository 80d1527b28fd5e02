package io.varve.mvcc.prune;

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
    long belowHolds = belowHolds(flushed);
    switch (policy) {
      case BY_SETTINGS -> {
        trimBelow(Math.min(belowHolds, pins.lowest()), retention);
        trimBelow(Math.min(flushed, pins.lowest()), retention.atAnyAge());
      }
      case PRUNED -> trimBelow(Math.min(belowHolds, oldEnough), LogRetention.NOTHING);
      case FLUSHED -> trimBelow(flushed, LogRetention.NOTHING);
      case NONE -> {}
    }
  }

  /**
   * Returns what {@link #trimmedBelow} would be after a trim of {@link LogTrimPolicy#PRUNED}.
   *
   * @param isSealed whether the log would first be sealed and flushed
   */
  Revision predict(long flushed, long oldEnough, boolean isSealed) {
    long revision = Math.min(belowHolds(isSealed ? log.bounds().last() : flushed), oldEnough);
    return above(
        backup == null
            ? log.baseAfterTrim(revision, 0, isSealed)
            : backup.baseAfterTrim(storeId, log, revision, isSealed));
  }

  /** A hold keeps the log from the record of its revision on, up to the size in the settings. */
  private long belowHolds(long flushed) {
    return Math.min(flushed, lowestHoldFrom.applyAsLong(log.bounds().base()) - 1);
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
    return above(log.bounds().base());
  }

  private static Revision above(long base) {
    return new Revision(base == 0 ? 0 : base + 1);
  }
}
