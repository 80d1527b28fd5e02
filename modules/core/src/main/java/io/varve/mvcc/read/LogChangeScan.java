package io.varve.mvcc.read;

import io.varve.log.CommitLog;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.memtable.FlushedPrefixes;
import io.varve.model.Entry;
import io.varve.model.ErrorCode;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.StoreException;
import io.varve.model.history.ChangePage;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys of a range that have changed since a revision, in the log or by a scan.
 * Thread-safe.
 *
 * <p>The cost of reading the log is proportional to the data written since the revision, except for
 * the records that {@link FlushedPrefixes} rules out. The cost of a scan is proportional to the
 * number of keys in the range. Because neither cost is known in advance, the two methods take
 * turns, and the method that finishes first gives the result.
 */
record LogChangeScan(CommitLog log, VersionReader reader) {
  /** Approximate bytes of records that are read before the scan begins. */
  private static final long FIRST_TURN_BYTES = 8 << 20;

  /** Approximate bytes of records that are read for each step of the scan. */
  private static final long TURN_BYTES = 1 << 20;

  /** Approximate bytes that a record takes in addition to its keys and values. */
  private static final int RECORD_BYTES = 100;

  /** Approximate bytes that a new cursor reads before its first record. */
  private static final int SEEK_BYTES = 32 << 10;

  /**
   * Returns the first keys of {@code range} that were put or deleted above {@code since}, as they
   * are at {@code snapshot}.
   */
  ChangePage page(
      VersionScan scan, KeyRange range, long since, ScanOptions options, long snapshot) {
    var scanned = new VersionScan.Changes(options, reader.renewals(), since);
    try (WrittenKeys written = new WrittenKeys(range, since, options, snapshot)) {
      KeyRange rest = range;
      for (long bytes = FIRST_TURN_BYTES;
          rest != null && !rest.isEmpty() && !scanned.isFull();
          bytes = TURN_BYTES) {
        if (written.readLog(bytes)) {
          return written.page();
        }
        rest = scan.step(rest, options, snapshot, scanned);
      }
    }
    return scanned.page(range);
  }

  /** Collects the first keys that records have written: from the memtables, then from the log. */
  private final class WrittenKeys implements AutoCloseable {
    private final KeyRange range;
    private final long since;
    private final ScanOptions options;
    private final long snapshot;

    /** The keys of one page and one more key, each with the revision of its last write. */
    private final NavigableMap<Key, Long> keys;

    /**
     * Becomes false once the log cannot answer the question, because needed records are trimmed or
     * a record has deleted a range.
     */
    private boolean isUsable;

    /** The records above this revision were read from the memtables. */
    private long logUpTo;

    /** The spans of the log that need not be read, oldest first. */
    private final Deque<FlushedPrefixes.Span> skipped;

    private long logPosition;
    private long bytesRead;
    private @Nullable LogCursor cursor;

    WrittenKeys(KeyRange range, long since, ScanOptions options, long snapshot) {
      this.range = range;
      this.since = since;
      this.options = options;
      this.snapshot = snapshot;
      this.keys =
          new TreeMap<>(
              options.reverse() ? Comparator.<Key>reverseOrder() : Comparator.<Key>naturalOrder());
      this.logPosition = since;
      this.logUpTo = snapshot;
      this.isUsable = since > 0; // otherwise every key has changed, and a scan passes over none
      reader.memTables().forEachAfter(since, this::addRecent);
      this.skipped =
          isUsable && logUpTo > since
              ? reader.memTables().flushedPrefixes().without(range, since)
              : new ArrayDeque<>();
    }

    private boolean addRecent(LogRecord logged) {
      if (!isUsable || logged.revision() > snapshot) {
        return false;
      }
      logUpTo = Math.min(logUpTo, logged.previous());
      add(logged);
      return true;
    }

    /** Reads about {@code bytes} of the log. Returns whether all written keys are known now. */
    boolean readLog(long bytes) {
      long limit = bytesRead + bytes;
      try {
        while (isUsable && logPosition < logUpTo && bytesRead < limit) {
          if (!skipped.isEmpty() && skipped.getFirst().after() <= logPosition) {
            logPosition = Math.max(logPosition, skipped.removeFirst().upTo());
            close();
          } else {
            readRecord();
          }
        }
      } catch (StoreException e) {
        if (e.code() != ErrorCode.REVISION_PRUNED) {
          throw e;
        }
        isUsable = false; // trimmed a moment ago, or damaged
      }
      return isUsable && logPosition >= logUpTo;
    }

    private void readRecord() {
      if (cursor == null) {
        if (logPosition < log.bounds().base()) {
          isUsable = false;
          return;
        }
        cursor = log.readAfter(logPosition);
        bytesRead += SEEK_BYTES;
      }
      LogRecord next = cursor.next();
      if (next == null) {
        isUsable = false;
        return;
      }
      logPosition = next.revision();
      if (logPosition <= logUpTo) {
        add(next);
      }
    }

    private void add(LogRecord logged) {
      for (KeyRange deleted : logged.deletedRanges()) {
        isUsable &= !range.overlaps(deleted);
      }
      bytesRead += RECORD_BYTES;
      for (Write write : logged.writes()) {
        bytesRead += write.bytes();
        if (range.contains(write.key())) {
          keys.merge(write.key(), logged.revision(), Math::max);
          if (keys.size() - 1 > options.limit()) {
            keys.pollLastEntry();
          }
        }
      }
    }

    ChangePage page() {
      var changes = new VersionScan.Changes(options, reader.renewals(), since);
      for (Map.Entry<Key, Long> written : keys.entrySet()) {
        if (changes.isFull()) {
          break;
        }
        Key key = written.getKey();
        Entry entry =
            options.keysOnly() ? reader.head(key, snapshot) : reader.stored(key, snapshot);
        changes.add(key, written.getValue(), entry == null ? null : entry.value());
      }
      return changes.page(range);
    }

    @Override
    public void close() {
      if (cursor != null) {
        cursor.close();
        cursor = null;
      }
    }
  }
}
