package io.varve.mvcc.read;

import io.varve.commit.Watermarks;
import io.varve.log.LogRecord;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTables;
import io.varve.mvcc.schema.TimeIndex;
import java.time.Instant;

/** Maps revisions to commit times and back, from the memtables or else from the time index. */
public record CommitTimes(MemTables memTables, Watermarks watermarks, TimeIndex index) {
  /** Bounds what one prune adds to the time that a flush may have to wait. */
  private static final int ROWS_TO_THIN = 10_000;

  /** Returns when {@code revision} was committed; to the second where the index was thinned. */
  Instant timeOf(long revision) {
    LogRecord recent = memTables.find(revision);
    return Instant.ofEpochMilli(recent == null ? index.timeOf(revision) : recent.timeMs());
  }

  /** Begins to look up the commit times of flushed revisions. */
  TimeIndex.Search searchFlushed() {
    return index.search();
  }

  /** Returns the last visible revision committed at or before {@code timeMs}; 0 if none was. */
  public long lastRevisionAt(long timeMs) {
    for (MemTable memTable : memTables.view().unflushed()) {
      LogRecord last = memTable.lastRecordAt(timeMs);
      if (last != null) {
        return Math.min(last.revision(), watermarks.visible());
      }
    }
    return index.lastRevisionAt(timeMs);
  }

  /** Whether {@link #thin} has passed {@code time}: all revisions of its second are pruned. */
  boolean isThinned(Instant time) {
    return time.getEpochSecond() <= index.thinnedTo();
  }

  /**
   * Removes some of the milliseconds that no read by time needs any more: those of revisions below
   * the safe point and below every revision in use.
   */
  public void thin(SnapshotRegistry snapshots) {
    index.thin(snapshots.oldest(snapshots.safePoint()), ROWS_TO_THIN);
  }
}
