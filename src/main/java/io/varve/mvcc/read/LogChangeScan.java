package io.varve.mvcc.read;

import io.varve.log.CommitLog;
import io.varve.log.LogBounds;
import io.varve.log.LogCursor;
import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.ErrorCode;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.StoreException;
import io.varve.model.history.ChangePage;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds in the log which keys have changed since a revision. The cost depends on what was written
 * since, and not on the size of the range. Thread-safe.
 */
record LogChangeScan(CommitLog log, VersionReader reader) {
  /** Approximate bytes of records above which a scan is as good. */
  private static final long MAX_BYTES = 8 << 20;

  /** Approximate bytes that a record takes in addition to its keys and values. */
  private static final int RECORD_BYTES = 100;

  /**
   * The first keys of {@code range} that were put or deleted above {@code since}, as they are at
   * {@code snapshot}. Returns null if the log cannot tell: it does not go back so far, a range was
   * deleted, or too much was written.
   */
  @Nullable ChangePage page(KeyRange range, long since, ScanOptions options, long snapshot) {
    NavigableMap<Key, Long> written;
    try {
      written = written(range, since, snapshot);
    } catch (StoreException e) {
      if (e.code() == ErrorCode.REVISION_PRUNED) {
        return null; // trimmed a moment ago
      }
      throw e;
    }
    if (written == null) {
      return null;
    }
    VersionScan.Changes changes = new VersionScan.Changes(options, reader.renewals(), since);
    for (Map.Entry<Key, Long> one :
        (options.reverse() ? written.descendingMap() : written).entrySet()) {
      Key key = one.getKey();
      if (changes.isFull()) {
        return changes.page(VersionScan.rest(range, key, options.reverse()));
      }
      Entry entry = reader.stored(key, snapshot);
      changes.add(key, one.getValue(), entry == null ? null : entry.value());
    }
    return changes.page(null);
  }

  /** Returns the keys with the revision of their last write, or null if the log cannot tell. */
  private @Nullable NavigableMap<Key, Long> written(KeyRange range, long since, long snapshot) {
    if (since == 0) {
      return null; // every key has changed, so a scan passes over none
    }
    LogBounds bounds = log.bounds();
    if (since < bounds.base() || bounds.last() < snapshot) {
      return null; // trimmed, or a commit that is ordered is on its way to the log
    }
    NavigableMap<Key, Long> written = new TreeMap<>();
    long bytesLeft = MAX_BYTES;
    try (LogCursor records = log.readAfter(since)) {
      for (LogRecord next = records.next();
          next != null && next.revision() <= snapshot;
          next = records.next()) {
        if (next.deletedRanges().stream().anyMatch(range::overlaps)) {
          return null;
        }
        bytesLeft -= RECORD_BYTES;
        for (Write write : next.writes()) {
          bytesLeft -= write.bytes();
          if (range.contains(write.key())) {
            written.put(write.key(), next.revision());
          }
        }
        if (bytesLeft < 0) {
          return null;
        }
      }
    }
    return written;
  }
}
