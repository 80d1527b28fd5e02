package io.varve.mvcc.schema;

import io.varve.log.LogRecord;
import io.varve.memtable.AppendOnlyList;
import io.varve.memtable.MemTable;
import io.varve.model.api.StoreException;
import io.varve.mvcc.table.Flush;
import io.varve.mvcc.table.MetaRow;
import io.varve.mvcc.table.Recovery;
import io.varve.mvcc.table.Sweep;
import io.varve.mvcc.table.Table;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The commit times of flushed revisions, to the millisecond. One row of {@code meta} for each
 * second with commits, and one for the progress of {@link #sweep}:
 *
 * <pre>
 * time/        second since 1970, 8 bytes | {@link TimeIndexRow}
 * time-thinned                            | last second that may lack commits, 8 bytes
 * </pre>
 *
 * <p>{@code CommitSweep} decides which commits stay. A stored row may lack the milliseconds.
 *
 * <p>Thread-safe: it keeps no state of its own. One thread at a time may write.
 */
public record TimeIndex(StorageService storage) implements Table {
  private static final MetaRow SECONDS = new MetaRow("time/");
  private static final MetaRow THINNED = new MetaRow("time-thinned");

  private static final long MS_PER_SECOND = 1000;

  /** The commits of a second, counted from 1970. */
  public record Row(long second, TimeIndexRow commits) {
    long timeOf(long revision) {
      return second * MS_PER_SECOND + commits.millisecondOf(revision);
    }
  }

  @Override
  public void addRows(Flush flush) {
    flush.addHistory(rows -> addFlushed(rows, flush.memTables().oldestFirst()));
  }

  /** Removes the times of lost commits, which an unfinished flush may have written. */
  @Override
  public void recover(Recovery recovery) {
    if (recovery.isWritable() && recovery.lost() != null) {
      StorageBatch rows = new StorageBatch();
      var _ = removeAbove(rows, recovery.recovered());
      rows.writeTo(storage);
    }
  }

  /**
   * Adds the records of a flush to {@code rows}, including metadata records, because every revision
   * has a time. A flush that is repeated after a crash replaces what the first attempt wrote.
   *
   * <p>Times never decrease in the index. A commit can have an earlier time than its predecessor if
   * the clock was set back while the log was lost, and such a commit gets the time of its
   * predecessor.
   */
  void addFlushed(StorageBatch rows, List<MemTable> oldestFirst) {
    Row row = removeAbove(rows, oldestFirst.getFirst().records().get(0).previous());
    long timeMs = row == null ? 0 : row.timeOf(row.commits().lastRevision());
    for (MemTable memTable : oldestFirst) {
      AppendOnlyList<LogRecord> records = memTable.records();
      for (int i = 0; i < records.size(); i++) {
        LogRecord logged = records.get(i);
        timeMs = Math.max(timeMs, logged.timeMs());
        long second = timeMs / MS_PER_SECOND;
        if (row == null || row.second() != second) {
          put(rows, row);
          row = new Row(second, new TimeIndexRow());
        }
        row.commits().add((int) (timeMs % MS_PER_SECOND), logged.revision());
      }
    }
    put(rows, row);
  }

  /**
   * Removes the commits above {@code revision}, which must be the revision of a commit, or 0.
   * Returns the newest row that is left, or null.
   */
  public @Nullable Row removeAbove(StorageBatch rows, long revision) {
    try (StorageIterator found = SECONDS.iterate(storage)) {
      found.seekForPrev(SECONDS.key(Long.MAX_VALUE));
      Row row = row(found);
      while (row != null && row.commits().lastRevision() > revision) {
        found.prev();
        Row before = row(found);
        if (before == null ? revision > 0 : before.commits().lastRevision() < revision) {
          row.commits().removeAbove(revision);
          put(rows, row);
          return row;
        }
        SECONDS.delete(rows, SECONDS.key(row.second()));
        row = before;
      }
      return row;
    }
  }

  /** The newest revision in the index; 0 if there is none. Its row is never removed by prune. */
  public long lastRevision() {
    try (StorageIterator rows = SECONDS.iterate(storage)) {
      rows.seekForPrev(SECONDS.key(Long.MAX_VALUE));
      return rows.valid() ? lastRevision(rows) : 0;
    }
  }

  /** Adds the revisions up to {@code revision}, which the index has lost, at the present time. */
  public void extendTo(StorageBatch rows, long revision, long nowMs) {
    long timeMs = Math.max(nowMs, timeOf(lastRevision()));
    long second = timeMs / MS_PER_SECOND;
    byte[] known = SECONDS.get(storage, SECONDS.key(second));
    TimeIndexRow commits = known == null ? new TimeIndexRow() : TimeIndexRow.decode(known);
    commits.add((int) (timeMs % MS_PER_SECOND), revision);
    put(rows, new Row(second, commits));
  }

  private static void put(StorageBatch rows, @Nullable Row row) {
    if (row != null) {
      SECONDS.put(rows, SECONDS.key(row.second()), row.commits().encode());
    }
  }

  /**
   * Returns the last revision committed at or before {@code timeMs}; 0 if there is none. If the
   * milliseconds of that second are unknown, the result is the last revision of the previous
   * second, so the result is never a later commit.
   */
  public long lastRevisionAt(long timeMs) {
    if (timeMs < 0) {
      return 0; // its row would sort above all others
    }
    long second = timeMs / MS_PER_SECOND;
    try (StorageIterator rows = SECONDS.iterate(storage)) {
      rows.seekForPrev(SECONDS.key(second));
      if (rows.valid() && second(rows) == second) {
        int millisecond = (int) (timeMs % MS_PER_SECOND);
        long last = TimeIndexRow.decode(rows.value()).lastRevisionAt(millisecond);
        if (last != 0) {
          return last;
        }
        rows.prev();
      }
      return rows.valid() ? lastRevision(rows) : 0;
    }
  }

  /** Returns the commit time of one revision as {@link Search#timeOf} does. */
  public long timeOf(long revision) {
    try (Search search = search()) {
      return search.timeOf(revision);
    }
  }

  /** Begins to look up commit times in the index as it is now. */
  public Search search() {
    return new Search(SECONDS.iterate(storage));
  }

  /**
   * Looks up the commit times of revisions in descending order, which is the order of the versions
   * of a key. Each search begins where the previous search ended. Used by one thread; must be
   * closed.
   */
  public static final class Search implements AutoCloseable {
    /** A cursor that is positioned on the row before {@link #found}, once a row has been found. */
    private final StorageIterator rows;

    private @Nullable Row found;
    private long lastBeforeFound = Long.MAX_VALUE;

    private Search(StorageIterator rows) {
      this.rows = rows;
    }

    /**
     * Returns when {@code revision} was committed, in ms since 1970, rounded down to the second
     * where the millisecond is not known; 0 if no row reaches that far.
     */
    public long timeOf(long revision) {
      if (revision <= lastBeforeFound) {
        find(revision);
      }
      return found == null ? 0 : found.timeOf(revision);
    }

    private void find(long revision) {
      if (found == null) {
        rows.seekForPrev(SECONDS.key(Long.MAX_VALUE));
        if (!rows.valid() || lastRevision(rows) < revision) {
          return;
        }
      }
      long low = 0;
      long high = second(rows);
      long step = 1; // grows: the next version is often near
      while (low < high) {
        long middle = Math.max((low + high) >>> 1, high - step);
        rows.seekForPrev(SECONDS.key(middle));
        if (rows.valid() && lastRevision(rows) >= revision) {
          high = second(rows);
          step *= 2;
        } else {
          low = middle + 1;
        }
      }
      rows.seek(SECONDS.key(high));
      found = row(rows);
      rows.prev();
      lastBeforeFound = rows.valid() ? lastRevision(rows) : 0;
    }

    @Override
    public void close() {
      rows.close();
    }
  }

  /**
   * Removes the milliseconds that have neither a commit with a version nor a boundary. The first
   * millisecond of the index is kept, because a later time would otherwise resolve to the empty
   * store. The last row below the end of the pass and all later rows are kept too. A position is a
   * second.
   */
  @Override
  public long sweep(Sweep sweep, long fromSecond) {
    Sweep.Revisions kept =
        (above, upTo) ->
            above == 0
                || sweep.withVersions().hasAny(above, upTo)
                || sweep.boundaries().hasAny(above, upTo);
    StorageBatch changed = new StorageBatch();
    long reached = 0;
    int read = 0;
    try (StorageIterator rows = SECONDS.iterate(storage)) {
      rows.seekForPrev(SECONDS.key(Math.max(0, fromSecond - 1)));
      long previous = fromSecond > 0 && rows.valid() ? lastRevision(rows) : 0;
      rows.seek(SECONDS.key(fromSecond));
      for (Row row = row(rows); row != null && read < sweep.maxRows(); row = row(rows), read++) {
        rows.next();
        if (!rows.valid() || lastRevision(rows) >= sweep.below()) {
          break;
        }
        long last = row.commits().lastRevision();
        if (row.commits().retain(previous, kept)) {
          replace(changed, row);
        }
        previous = last;
        reached = second(rows);
      }
    }
    if (!changed.isEmpty()) {
      long thinnedTo = Math.max(thinnedTo(), reached);
      storage.write(THINNED.set(changed, MetaRow.longs(thinnedTo)));
    }
    return read == sweep.maxRows() ? reached : 0;
  }

  private static void replace(StorageBatch rows, Row row) {
    if (row.commits().isEmpty()) {
      SECONDS.delete(rows, SECONDS.key(row.second()));
    } else {
      put(rows, row);
    }
  }

  /**
   * The last second in which a time may resolve to a revision that is too early, or 0 if there is
   * no such second.
   */
  public long thinnedTo() {
    return THINNED.getLong(storage);
  }

  private static long second(StorageIterator rows) {
    return SECONDS.numberIn(rows.key());
  }

  static StoreException damaged(Throwable cause) {
    return SECONDS.damaged(cause);
  }

  private static long lastRevision(StorageIterator rows) {
    return SECONDS.longOf(rows.value(Long.BYTES));
  }

  private static @Nullable Row row(StorageIterator rows) {
    return rows.valid() ? new Row(second(rows), TimeIndexRow.decode(rows.value())) : null;
  }
}
