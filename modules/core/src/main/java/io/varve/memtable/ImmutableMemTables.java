package io.varve.memtable;

import io.varve.log.LogRecord;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/** Several immutable memtables, as one flush writes them out together. */
public final class ImmutableMemTables {
  private static final int LARGE_VERSIONS = 50_000;

  /** The number of keys whose median divides the work of two threads. */
  private static final int SAMPLES = 256;

  private final List<MemTable> oldestFirst;

  /** The memtables as readers see them. */
  private final MemTableView view;

  /** Visits the keys of a flush in rising order. */
  public interface KeyVisitor {
    /**
     * Visits a key and its versions, newest first; the list is valid for this call only. A live
     * version whose key was deleted with a range has a tombstone above it. The list contains
     * neither a version that is already flushed nor the tombstone of such a version; see {@link
     * ImmutableMemTables#firstRangeDelete}.
     */
    void visit(Key key, List<VersionNode> versions);
  }

  /** The memtables must follow each other in the commit order. There must be at least one. */
  public ImmutableMemTables(List<MemTable> oldestFirst) {
    this.oldestFirst = List.copyOf(oldestFirst);
    this.view = new MemTableView(this.oldestFirst.reversed(), List.of());
  }

  public List<MemTable> oldestFirst() {
    return oldestFirst;
  }

  /** Whether there are many versions, most of which come from large commits. */
  public boolean isLoad() {
    return isLarge()
        && 2
                * oldestFirst.stream()
                    .filter(each -> each.run() != null)
                    .mapToLong(MemTable::versions)
                    .sum()
            > versionCount();
  }

  /** The smallest range that has all keys of the large commits. */
  public KeyRange spanOfRuns() {
    return KeyRanges.of(view.runs().map(run -> run.summary().keys()).toList()).span();
  }

  /**
   * Visits every key once, with its versions. If {@link #isLarge()}, one visitor gets the lower
   * half of the keys in rising order, and the other gets the upper half on a second thread.
   * Otherwise the first visitor gets all keys.
   */
  public void forEachKey(KeyVisitor lower, KeyVisitor upper) {
    if (isLarge()) {
      Key middle = middle();
      try (var other = new Parallel(() -> forEachKey(new KeyRange(middle, null), upper), true)) {
        forEachKey(new KeyRange(null, middle), lower);
        other.join();
      }
    } else {
      forEachKey(KeyRange.ALL, lower);
    }
  }

  private Key middle() {
    List<SortedKeys> parts = new ArrayList<>();
    oldestFirst.forEach(memTable -> parts.addAll(memTable.sortedKeys()));
    long stride = 1 + parts.stream().mapToLong(SortedKeys::size).sum() / SAMPLES;
    List<Key> samples = new ArrayList<>();
    // Each sample lies at a random place of its stride, because runs are often equally long.
    var random = new SplittableRandom(lastRevision());
    for (SortedKeys keys : parts) {
      for (long from = 0; from < keys.size(); from += stride) {
        long at = from + random.nextLong(stride);
        if (at < keys.size()) {
          samples.add(keys.key((int) at));
        }
      }
    }
    Collections.sort(samples);
    return samples.isEmpty() ? Key.LOWEST : samples.get(samples.size() / 2);
  }

  private void forEachKey(KeyRange range, KeyVisitor visitor) {
    boolean hasDeletedRanges = view.hasDeletedRanges();
    List<VersionNode> versions = new ArrayList<>();
    var cursor = new MemTableCursor(view, range, false);
    for (Key key = cursor.key(); key != null; key = cursor.key()) {
      versions.clear();
      cursor.addVersions(versions);
      visitor.visit(key, hasDeletedRanges ? withRangeDeletes(key, versions) : versions);
      cursor.next();
    }
  }

  private List<VersionNode> withRangeDeletes(Key key, List<VersionNode> newestFirst) {
    List<VersionNode> all = new ArrayList<>(newestFirst.size() + 1);
    long below = Long.MAX_VALUE;
    for (VersionNode version : newestFirst) {
      long deleted = version.value() == null ? 0 : firstRangeDelete(key, version.revision(), below);
      if (deleted != 0) {
        all.add(new VersionNode(deleted, null, version));
      }
      all.add(version);
      below = version.revision();
    }
    return all;
  }

  /**
   * Returns the first range delete that covers {@code key}; see {@link
   * MemTableView#firstRangeDelete}.
   */
  public long firstRangeDelete(Key key, long above, long below) {
    return view.firstRangeDelete(key, above, below);
  }

  /**
   * Whether the version of {@code key} that {@code revision} wrote is the newest, so that no later
   * commit in these memtables writes or deletes the key.
   */
  public boolean isNewest(Key key, long revision) {
    for (MemTable memTable : view.unflushed()) {
      if (memTable.run() != null && memTable.lastRevision() == revision) {
        return true; // without reading the run
      }
      VersionNode newest = memTable.newest(key);
      if (memTable.deletedRanges().last(key, Long.MAX_VALUE) > revision || newest != null) {
        return newest != null
            && newest.revision() == revision
            && firstRangeDelete(key, revision, Long.MAX_VALUE) == 0;
      }
    }
    return false;
  }

  /** The ranges that were deleted, whether they had keys or not. */
  public KeyRanges deletedRanges() {
    if (!view.hasDeletedRanges()) {
      return KeyRanges.NONE;
    }
    List<KeyRange> deleted = new ArrayList<>();
    forEachRecord(logged -> deleted.addAll(logged.deletedRanges()));
    return KeyRanges.of(deleted);
  }

  public void forEachRecord(Consumer<LogRecord> action) {
    for (MemTable memTable : oldestFirst) {
      memTable.forEachRecord(action);
    }
  }

  /** Whether there is enough to write to be worth a second thread. */
  public boolean isLarge() {
    return versionCount() >= LARGE_VERSIONS && !view.hasDeletedRanges();
  }

  public long firstRevision() {
    return oldestFirst.getFirst().records().get(0).revision();
  }

  public long lastRevision() {
    return oldestFirst.getLast().lastRevision();
  }

  public long recordCount() {
    return oldestFirst.stream().mapToLong(memTable -> memTable.records().size()).sum();
  }

  public long versionCount() {
    return oldestFirst.stream().mapToLong(MemTable::versions).sum();
  }
}
