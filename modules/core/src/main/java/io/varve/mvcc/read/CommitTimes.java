package io.varve.mvcc.read;

import io.varve.commit.Watermarks;
import io.varve.log.LogRecord;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTables;
import io.varve.mvcc.schema.TimeIndex;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Maps revisions to commit times and back, from the memtables or else from the time index. */
public record CommitTimes(MemTables memTables, Watermarks watermarks, TimeIndex index) {
  /**
   * Returns when {@code revision} was committed. If all versions of that commit are pruned, the
   * result may be a later time.
   */
  public Instant timeOf(long revision) {
    LogRecord recent = memTables.find(revision);
    return Instant.ofEpochMilli(recent == null ? index.timeOf(revision) : recent.timeMs());
  }

  /**
   * Returns when {@code revision} was committed, in ms since 1970, or 0 if the exact time is not
   * known.
   */
  public long exactTimeMsOf(long revision) {
    Instant time = timeOf(revision);
    return isThinned(time) ? 0 : time.toEpochMilli();
  }

  /** Returns the time of the first revision of the store, or null if it has none. */
  @Nullable Instant first() {
    Instant first = null;
    for (MemTable memTable : memTables.view().unflushed()) { // newest first
      if (memTable.records().size() > 0) {
        first = Instant.ofEpochMilli(memTable.records().get(0).timeMs());
      }
    }
    return index.lastRevision() == 0 ? first : Instant.ofEpochMilli(index.timeOf(1));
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

  /** Whether {@link #lastRevisionAt} may skip commits whose versions are all pruned. */
  boolean isThinned(Instant time) {
    return time.getEpochSecond() <= index.thinnedTo();
  }
}
