package io.varve.mvcc.read;

import io.varve.memtable.MemTableCursor;
import io.varve.memtable.MemTableView;
import io.varve.memtable.MemTables;
import io.varve.memtable.VersionNode;
import io.varve.memtable.WriteInRange;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.Value;
import io.varve.model.history.Change;
import io.varve.model.history.ChangePage;
import io.varve.mvcc.schema.VersionTables;
import io.varve.storage.StorageIterator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads ranges: merges the unflushed memtables with the flushed versions. Thread-safe. */
record VersionScan(
    MemTables memTables, TombstoneRunCache deleted, VersionTables tables, ExpiryFilter filter) {
  /*
   * A scan goes in steps. Each takes a fresh memtable view and then a fresh iterator, in this order,
   * so that a version which is flushed in between is met once and never missed; and it holds
   * neither of them for longer than a step, so that a slow scan pins no memtable and no file. What
   * keeps its versions alive across steps is the snapshot that the caller has registered.
   */
  private static final int STEP_KEYS = 1000;
  private static final long STEP_NANOS = Duration.ofMillis(100).toNanos();

  private static final int FEW_KEYS = 8;

  /** One key at a time, without its value. */
  private static final ScanOptions KEYS = new ScanOptions(1, Long.MAX_VALUE, false, true);

  VersionScan(MemTables memTables, TombstoneRunCache deleted, VersionTables tables) {
    this(memTables, deleted, tables, ExpiryFilter.NONE);
  }

  /** Returns a scan whose pages and counts omit the keys that {@code other} hides. */
  VersionScan with(ExpiryFilter other) {
    return new VersionScan(memTables, deleted, tables, other);
  }

  /** The next page of {@code range} at {@code snapshot}, which the caller has registered. */
  ScanPage page(KeyRange range, ScanOptions options, long snapshot) {
    Page page = new Page(options);
    var _ = scanLive(range, options, snapshot, page);
    // The rest does not begin at the next live key: a transaction has read all that is before it.
    return new ScanPage(
        List.copyOf(page.entries),
        page.hasMore ? range.after(page.entries.getLast().key(), options.reverse()) : null);
  }

  /** Counts the first {@code limit} keys of {@code range}. */
  KeyCount count(KeyRange range, long limit, long snapshot) {
    Count count = new Count(limit);
    KeyRange rest = scanLive(range, KEYS, snapshot, count);
    return new KeyCount(count.keys, rest);
  }

  boolean hasKeys(KeyRange range, long snapshot) {
    // A few flushed keys usually decide it, and then the unflushed ones need not be sorted.
    MemTableView view = memTables.view();
    try (StorageIterator rows = tables.iterateLive(range, snapshot)) {
      FlushedCursor flushed = new FlushedCursor(rows, range, snapshot, KEYS);
      for (int i = 0; i < FEW_KEYS && flushed.key() != null; i++) {
        VersionNode newer = view.find(flushed.key(), snapshot);
        if (newer == null ? flushed.value() != null : newer.value() != null) {
          return true;
        }
        flushed.next();
      }
    }
    return count(range, 1, snapshot).keys() > 0;
  }

  /** Whether a key of {@code range} was put or deleted above {@code since}. */
  boolean hasChanged(KeyRange range, long since, long snapshot) {
    WriteInRange newest = memTables.newestIn(range, since);
    if (newest != null && newest.isCertain() && newest.revision() <= snapshot) {
      return true;
    }
    // In this order: the conflict horizon rises before commits leave the memtables.
    if (newest == null && since >= memTables.conflictHorizon()) {
      return false;
    }
    Changes changes = new Changes(KEYS, renewals(), since);
    KeyRange rest = range;
    while (rest != null && !rest.isEmpty() && changes.found.isEmpty()) {
      rest = step(rest, KEYS, snapshot, changes, null);
    }
    return !changes.found.isEmpty();
  }

  /**
   * Scans {@code range} so that its runs of deleted keys are known. Returns whether it reached the
   * end. The scan gives up at {@code maxLive} live keys, or after it has seen far more keys than
   * {@code expected}.
   */
  boolean cacheTombstoneRuns(KeyRange range, long snapshot, int maxLive, long expected) {
    Count count = new Count(maxLive);
    var run = new TombstoneRun(deleted, range, false, snapshot);
    KeyRange rest = run.first(range);
    for (long steps = 2 + 2 * expected / STEP_KEYS;
        steps > 0 && rest != null && !rest.isEmpty() && !count.isFull();
        steps--) {
      rest = step(rest, KEYS, snapshot, count, run);
    }
    if (rest == null || rest.isEmpty()) {
      return true;
    }
    if (!count.isFull() && rest.start() != null) {
      run.endsBefore(rest.start());
    }
    return false;
  }

  private TtlRenewalResolver renewals() {
    return new TtlRenewalResolver(memTables, tables.storage());
  }

  /**
   * Passes live keys to {@code pass} until it is full. Returns what is left of the range, or null.
   */
  private @Nullable KeyRange scanLive(
      KeyRange range, ScanOptions options, long snapshot, Visitor pass) {
    var run = new TombstoneRun(deleted, range, options.reverse(), snapshot);
    KeyRange rest = run.first(range);
    while (rest != null && !rest.isEmpty() && !pass.isFull()) {
      rest = step(rest, options, snapshot, pass, run);
    }
    return rest == null || rest.isEmpty() ? null : rest;
  }

  /**
   * Passes some keys to {@code pass}. Returns what is left of the range, or null.
   *
   * @param run skips and learns the runs of deleted keys; null if {@code pass} needs these keys
   */
  @Nullable KeyRange step(
      KeyRange range,
      ScanOptions options,
      long snapshot,
      Visitor pass,
      @Nullable TombstoneRun run) {
    boolean reverse = options.reverse();
    long deadline = System.nanoTime() + STEP_NANOS;
    MemTableView view = memTables.view();
    boolean hasDeletedRanges = view.hasDeletedRanges();
    try (StorageIterator rows =
        run == null ? tables.iterateAll(range) : tables.iterateLive(range, snapshot)) {
      MemTableCursor unflushed = new MemTableCursor(view, range, reverse);
      FlushedCursor flushed = new FlushedCursor(rows, range, snapshot, options);
      for (int visited = 0; ; visited++) {
        Key key = nearer(unflushed.key(), flushed.key(), reverse);
        if (key == null) {
          if (run != null) {
            run.endsWith(range);
          }
          return null;
        }
        if (pass.isFull()) {
          return endBefore(key, range, reverse, run);
        }
        if (visited == STEP_KEYS || (visited > 0 && System.nanoTime() - deadline > 0)) {
          return rest(range, key, reverse);
        }
        boolean isFlushed = key.equals(flushed.key());
        boolean isUnflushed = key.equals(unflushed.key());
        VersionNode node = isUnflushed ? unflushed.version(snapshot) : null;
        if (node != null || isFlushed) {
          long revision = node != null ? node.revision() : flushed.revision();
          Value value = node != null ? node.value() : flushed.value();
          long deletedAt =
              hasDeletedRanges && value != null
                  ? view.firstRangeDelete(key, revision, snapshot + 1)
                  : 0;
          if (deletedAt != 0) {
            revision = deletedAt;
            value = null;
          }
          if (value == null && run != null) {
            KeyRange behind = run.dead(key, range);
            if (behind != null) {
              return behind;
            }
          } else if (!pass.take(key, revision, value)) {
            return endBefore(key, range, reverse, run); // before another value is read
          } else if (run != null) {
            run.live(key); // even if hidden: other snapshots share the runs of deleted keys
          }
        }
        if (isFlushed) {
          flushed.next();
        }
        if (isUnflushed) {
          unflushed.next();
        }
      }
    }
  }

  private static KeyRange endBefore(
      Key key, KeyRange range, boolean reverse, @Nullable TombstoneRun run) {
    if (run != null) {
      run.endsBefore(key);
    }
    return rest(range, key, reverse);
  }

  private static @Nullable Key nearer(@Nullable Key left, @Nullable Key right, boolean reverse) {
    if (left == null || right == null) {
      return left == null ? right : left;
    }
    return (left.compareTo(right) < 0) == reverse ? right : left;
  }

  /** The part of {@code range} that begins with {@code key} in the order of the scan. */
  private static KeyRange rest(KeyRange range, Key key, boolean reverse) {
    return reverse ? new KeyRange(range.start(), key.successor()) : new KeyRange(key, range.end());
  }

  private static Value shown(
      Key key, Value version, ScanOptions options, TtlRenewalResolver renewals) {
    return options.keysOnly() ? version.expiryOnly() : renewals.resolve(key, version);
  }

  /** Processes the keys that a scan meets, in its order. */
  interface Visitor {
    boolean isFull();

    /**
     * Takes a key and its version, which is null if the key is deleted. Returns false if there is
     * no room for the key.
     */
    boolean take(Key key, long revision, @Nullable Value value);
  }

  /** Collects entries until one of the bounds is reached, and then looks for one more live key. */
  private final class Page implements Visitor {
    private final ScanOptions options;
    private final TtlRenewalResolver renewals = renewals();
    private final List<Entry> entries = new ArrayList<>();
    private long bytes;
    private boolean hasMore;

    Page(ScanOptions options) {
      this.options = options;
    }

    @Override
    public boolean isFull() {
      return hasMore;
    }

    @Override
    public boolean take(Key key, long revision, @Nullable Value value) {
      if (value == null || filter.hides(value)) {
        return true;
      }
      hasMore = entries.size() >= options.limit() || bytes >= options.maxBytes();
      if (!hasMore) {
        filter.noteRead(key, revision, value);
        Value shown = shown(key, value, options, renewals);
        entries.add(new Entry(key, shown, new Revision(revision)));
        bytes += key.length() + shown.length();
      }
      return !hasMore;
    }
  }

  private final class Count implements Visitor {
    private final long limit;
    private long keys;

    Count(long limit) {
      this.limit = limit;
    }

    @Override
    public boolean isFull() {
      return keys >= limit;
    }

    @Override
    public boolean take(Key key, long revision, @Nullable Value value) {
      if (value != null && !filter.hides(value)) {
        filter.noteRead(key, revision, value);
        keys++;
      }
      return true;
    }
  }

  /**
   * Collects a page of keys that were put or deleted above a revision, and finds one more changed
   * key.
   */
  static final class Changes implements Visitor {
    private final ScanOptions options;
    private final TtlRenewalResolver renewals;
    private final long since;
    private final List<Change> found = new ArrayList<>();
    private long bytes;

    /** The first changed key after the page, or null. */
    private @Nullable Key next;

    Changes(ScanOptions options, TtlRenewalResolver renewals, long since) {
      this.renewals = renewals;
      this.options = options;
      this.since = since;
    }

    @Override
    public boolean isFull() {
      return next != null;
    }

    @Override
    public boolean take(Key key, long revision, @Nullable Value value) {
      if (revision <= since) {
        return true;
      }
      if (found.size() >= options.limit() || bytes >= options.maxBytes()) {
        next = key;
        return false;
      }
      Value shown = value == null ? null : shown(key, value, options, renewals);
      found.add(new Change(key, shown, new Revision(revision)));
      bytes += key.length() + (shown == null ? 0 : shown.length());
      return true;
    }

    ChangePage page(KeyRange range) {
      return new ChangePage(
          List.copyOf(found), next == null ? null : rest(range, next, options.reverse()));
    }
  }
}
