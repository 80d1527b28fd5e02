package io.varve.mvcc.flush;

import io.varve.log.LogRecord;
import io.varve.memtable.ImmutableMemTables;
import io.varve.memtable.VersionNode;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.mvcc.read.FlushedCursor;
import io.varve.mvcc.schema.VersionTables;
import io.varve.storage.MeteredIterator;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** Writes tombstones for flushed keys that were later deleted with a range. Used by one thread. */
final class RangeDeleteExpander {
  /*
   * Deleting a range costs one record, however many keys are in it. The flush does the work for
   * each key: it scans the flushed keys of the range and writes, for each live key, the tombstone
   * that a delete of this key would have written. As a result, only the memtables and the log
   * contain range deletes.
   */
  private static final int KEYS_AT_A_TIME = 1_000;

  private static final ScanOptions KEYS =
      new ScanOptions(KEYS_AT_A_TIME, Long.MAX_VALUE, false, true);

  private final VersionTables tables;
  private final ImmutableMemTables immutable;
  private final FlushIngestion.Writer target;

  /** The ranges that are still to be read, in order. */
  private final Deque<KeyRange> ranges;

  /** The next live keys, read ahead. */
  private final Queue<Live> live = new ArrayDeque<>();

  /** The number of versions of each commit that deletes a range, by revision. */
  private final Map<Long, Long> versionCounts = new HashMap<>();

  /** A flushed key that is not deleted, and the revision that wrote it. */
  private record Live(Key key, long revision) {}

  RangeDeleteExpander(
      VersionTables tables, ImmutableMemTables immutable, FlushIngestion.Writer target) {
    this.tables = tables;
    this.immutable = immutable;
    this.target = target;
    this.ranges = new ArrayDeque<>(immutable.deletedRanges().ranges());
  }

  /** Writes the versions of the memtables, and the tombstones among them. */
  void writeAll() {
    immutable.forEachRecord(
        logged -> {
          if (!logged.deletedRanges().isEmpty()) {
            versionCounts.put(logged.revision(), 0L);
          }
        });
    immutable.forEachKey(this::writeUpTo, this::writeUpTo);
    while (next() != null) {
      write(live.remove(), Long.MAX_VALUE);
    }
  }

  private void writeUpTo(Key key, List<VersionNode> newestFirst) {
    Live next = next();
    for (; next != null && next.key.compareTo(key) < 0; next = next()) {
      write(live.remove(), Long.MAX_VALUE);
    }
    newestFirst.forEach(version -> count(version.revision()));
    target.visit(key, newestFirst);
    if (next != null && next.key.equals(key)) {
      write(live.remove(), newestFirst.getLast().revision()); // deleted before its new versions
    }
  }

  private void count(long revision) {
    versionCounts.computeIfPresent(revision, (_, count) -> count + 1);
  }

  /** Returns how many keys a record has changed, once all tombstones are written. */
  long keysChangedBy(LogRecord logged) {
    return logged.deletedRanges().isEmpty()
        ? logged.writes().size()
        : Objects.requireNonNull(versionCounts.get(logged.revision()));
  }

  private void write(Live flushed, long below) {
    long deleted = immutable.firstRangeDelete(flushed.key, flushed.revision, below);
    if (deleted != 0) {
      target.put(flushed.key, deleted, null);
      count(deleted);
    }
  }

  private @Nullable Live next() {
    while (live.isEmpty() && !ranges.isEmpty()) {
      readAhead(ranges.removeFirst());
    }
    return live.peek();
  }

  /**
   * Reads the next live keys of a range. Opens a cursor for a limited number of keys and bytes,
   * because an open cursor prevents the deletion of files that compactions have replaced.
   */
  private void readAhead(KeyRange range) {
    long before = immutable.firstRevision() - 1; // a failed flush may have left newer tombstones
    try (var rows = new MeteredIterator(tables.iterateLive(range, before))) {
      FlushedCursor flushed = new FlushedCursor(rows, range, before, KEYS);
      int seen = 0;
      for (Key key = flushed.key(); key != null; key = flushed.key()) {
        if (seen == KEYS_AT_A_TIME || (seen > 0 && rows.isStepFull())) {
          ranges.addFirst(new KeyRange(key, range.end()));
          return;
        }
        seen++;
        if (flushed.value() != null) {
          live.add(new Live(key, flushed.revision()));
        }
        flushed.next();
      }
    }
  }
}
