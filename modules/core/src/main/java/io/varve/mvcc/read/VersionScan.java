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
    Page page = new Page(options, renewals(), tombstoneRun(range, options, snapshot), filter);
    var _ = scan(page.run.first(range), options, snapshot, page);
    // The rest does not begin at the next live key: a transaction has read all that is before it.
    return new ScanPage(
        List.copyOf(page.entries),
        page.hasMore ? range.after(page.entries.getLast().key(), options.reverse()) : null);
  }

  /** Counts the first {@code limit} keys of {@code range}. */
  KeyCount count(KeyRange range, long limit, long snapshot) {
    Count count = new Count(limit, tombstoneRun(range, KEYS, snapshot), filter);
    KeyRange rest = scan(count.run.first(range), KEYS, snapshot, count);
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
      rest = step(rest, KEYS, snapshot, changes);
    }
    return !changes.found.isEmpty();
  }

  /**
   * Scans {@code range} so that its runs of deleted keys are known. Returns whether it reached the
   * end. The scan gives up at {@code maxLive} live keys, or after it has seen far more keys than
   * {@code expected}.
   */
  boolean cacheTombstoneRuns(KeyRange range, long snapshot, int maxLive, long expected) {
    Count count = new Count(maxLive, tombstoneRun(range, KEYS, snapshot), filter);
    KeyRange rest = count.run.first(range);
    for (long steps = 2 + 2 * expected / STEP_KEYS;
        steps > 0 && rest != null && !rest.isEmpty() && !count.isFull();
        steps--) {
      rest = step(rest, KEYS, snapshot, count);
    }
    if (rest == null || rest.isEmpty()) {
      return true;
    }
    if (!count.isFull() && rest.start() != null) {
      count.run.endsBefore(rest.start());
    }
    return false;
  }

  private TtlRenewalResolver renewals() {
    return new TtlRenewalResolver(memTables, tables.storage());
  }

  private TombstoneRun tombstoneRun(KeyRange range, ScanOptions options, long snapshot) {
    return new TombstoneRun(deleted, range, options.reverse(), snapshot);
  }

  /** Passes keys to {@code pass} until it is full. Returns what is left of the range, or null. */
  private @Nullable KeyRange scan(
      KeyRange range, ScanOptions options, long snapshot, Visitor pass) {
    KeyRange rest = range;
    while (rest != null && !rest.isEmpty() && !pass.isFull()) {
      rest = step(rest, options, snapshot, pass);
    }
    return rest == null || rest.isEmpty() ? null : rest;
  }

  /** Passes some keys to {@code wanted}. Returns what is left of the range, or null. */
  @Nullable KeyRange step(KeyRange range, ScanOptions options, long snapshot, Visitor wanted) {
    boolean reverse = options.reverse();
    long deadline = System.nanoTime() + STEP_NANOS;
    MemTableView view = memTables.view();
    Visitor pass = view.hasDeletedRanges() ? new RangeDeleteFilter(wanted, view, snapshot) : wanted;
    try (StorageIterator rows =
        wanted instanceof LiveKeys
            ? tables.iterateLive(range, snapshot)
            : tables.iterateAll(range)) {
      MemTableCursor unflushed = new MemTableCursor(view, range, reverse);
      FlushedCursor flushed = new FlushedCursor(rows, range, snapshot, options);
      for (int visited = 0; ; visited++) {
        Key key = nearer(unflushed.key(), flushed.key(), reverse);
        if (key == null) {
          pass.endsWith(range);
          return null;
        }
        boolean stepIsOver = visited == STEP_KEYS || System.nanoTime() - deadline > 0;
        if (pass.isFull()) {
          pass.endsBefore(key);
          return rest(range, key, reverse);
        }
        if (stepIsOver && visited > 0) {
          return rest(range, key, reverse);
        }
        boolean isFlushed = key.equals(flushed.key());
        boolean isUnflushed = key.equals(unflushed.key());
        VersionNode node = isUnflushed ? unflushed.version(snapshot) : null;
        if (node != null || isFlushed) {
          long revision = node != null ? node.revision() : flushed.revision();
          KeyRange behind =
              pass.take(key, revision, node != null ? node.value() : flushed.value(), range);
          if (behind != null) {
            return behind;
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
     * Takes a key and its version, which is null if the key is deleted. If the scan can skip more
     * than this key, returns the rest of {@code range}; otherwise returns null.
     */
    @Nullable KeyRange take(Key key, long revision, @Nullable Value value, KeyRange range);

    /** Called when the pass was full before {@code key}. */
    default void endsBefore(Key key) {}

    /** Called when there are no more keys in {@code range}. */
    default void endsWith(KeyRange range) {}
  }

  /** Wraps another visitor, and presents keys that a range delete has removed as deleted keys. */
  private record RangeDeleteFilter(Visitor pass, MemTableView view, long snapshot)
      implements Visitor {
    @Override
    public boolean isFull() {
      return pass.isFull();
    }

    @Override
    public @Nullable KeyRange take(Key key, long revision, @Nullable Value value, KeyRange range) {
      long deleted = value == null ? 0 : view.firstRangeDelete(key, revision, snapshot + 1);
      return deleted == 0
          ? pass.take(key, revision, value, range)
          : pass.take(key, deleted, null, range);
    }

    @Override
    public void endsBefore(Key key) {
      pass.endsBefore(key);
    }

    @Override
    public void endsWith(KeyRange range) {
      pass.endsWith(range);
    }
  }

  /** Takes live keys, and skips runs of deleted keys. */
  private abstract static class LiveKeys implements Visitor {
    final TombstoneRun run;
    final ExpiryFilter filter;

    LiveKeys(TombstoneRun stretch, ExpiryFilter filter) {
      this.run = stretch;
      this.filter = filter;
    }

    abstract void add(Key key, long revision, Value value);

    @Override
    public @Nullable KeyRange take(Key key, long revision, @Nullable Value value, KeyRange range) {
      if (value == null) {
        return run.dead(key, range);
      }
      if (!filter.hides(value)) {
        filter.noteRead(key, revision, value);
        add(key, revision, value);
      }
      run.live(key); // even if hidden: other snapshots share the runs of deleted keys
      return null;
    }

    @Override
    public void endsBefore(Key key) {
      run.endsBefore(key);
    }

    @Override
    public void endsWith(KeyRange range) {
      run.endsWith(range);
    }
  }

  /** Collects entries until one of the bounds is reached, and then looks for one more live key. */
  private static final class Page extends LiveKeys {
    private final ScanOptions options;
    private final TtlRenewalResolver renewals;
    private final List<Entry> entries = new ArrayList<>();
    private long bytes;
    private boolean hasMore;

    Page(
        ScanOptions options,
        TtlRenewalResolver renewals,
        TombstoneRun stretch,
        ExpiryFilter filter) {
      super(stretch, filter);
      this.renewals = renewals;
      this.options = options;
    }

    @Override
    public boolean isFull() {
      return hasMore;
    }

    @Override
    public @Nullable KeyRange take(Key key, long revision, @Nullable Value value, KeyRange range) {
      boolean hasCapacity = entries.size() < options.limit() && bytes < options.maxBytes();
      if (hasCapacity || value == null || filter.hides(value)) {
        return super.take(key, revision, value, range);
      }
      hasMore = true;
      endsBefore(key);
      return rest(range, key, options.reverse()); // ends the step before it reads another value
    }

    @Override
    void add(Key key, long revision, Value value) {
      Value shown = shown(key, value, options, renewals);
      entries.add(new Entry(key, shown, new Revision(revision)));
      bytes += key.length() + shown.length();
    }
  }

  private static final class Count extends LiveKeys {
    private final long limit;
    private long keys;

    Count(long limit, TombstoneRun stretch, ExpiryFilter filter) {
      super(stretch, filter);
      this.limit = limit;
    }

    @Override
    public boolean isFull() {
      return keys >= limit;
    }

    @Override
    void add(Key key, long revision, Value value) {
      keys++;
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
    public @Nullable KeyRange take(Key key, long revision, @Nullable Value value, KeyRange range) {
      if (revision > since) {
        add(key, revision, value);
      }
      return null;
    }

    void add(Key key, long revision, @Nullable Value value) {
      if (found.size() >= options.limit() || bytes >= options.maxBytes()) {
        next = key;
        return;
      }
      Value shown = value == null ? null : shown(key, value, options, renewals);
      found.add(new Change(key, shown, new Revision(revision)));
      bytes += key.length() + (shown == null ? 0 : shown.length());
    }

    ChangePage page(KeyRange range) {
      return new ChangePage(
          List.copyOf(found), next == null ? null : rest(range, next, options.reverse()));
    }
  }
}
