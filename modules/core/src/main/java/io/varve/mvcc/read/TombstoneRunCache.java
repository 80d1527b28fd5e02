package io.varve.mvcc.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.memtable.MemTables;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Remembers ranges without a live key, so that scans can skip the keys that were deleted there.
 * Thread-safe.
 */
final class TombstoneRunCache {
  /*
   * The current table has no tombstones, but it has a deleted key until the next flush. Without this
   * cache, each read at the head of a queue would pass all deletes since the last flush.
   *
   * A run [from, to) was learned by a scan at a revision: no key in it was live there. It holds for
   * each snapshot at or above that revision that sees no put into it.
   *
   * A put takes its key out of the run after it is in a memtable and before it is visible. So a
   * reader whose snapshot sees the put finds the run without the key, whenever it looks; a reader
   * that finds the old run has a snapshot below the put.
   *
   * A scan may learn a run although commits came after its snapshot. Under the lock it asks the
   * memtables for puts above the snapshot; a put that enters the memtables later waits for the lock
   * and takes its key out then. Where the memtables do not reach back to the snapshot, nothing is
   * learned. A delete changes nothing: the key stays dead.
   *
   * A queue that is consumed at its head adds a short run behind a long run again and again. Runs
   * are merged when they are of a similar size, so that there are few of them, and a merged run,
   * which has the higher revision of the two, seldom replaces a long run that readers of a slightly
   * older snapshot can still use.
   */
  static final int MAX_RUNS = 1024;

  /** The number of deleted keys from which skipping a run is worth a new cursor. */
  static final int MIN_KEYS = 64;

  private static final int MAX_KEY_BYTES = 1024;

  private record Run(Key from, @Nullable Key to, long revision, long keys) {
    boolean holds(Key key) {
      return from.compareTo(key) <= 0 && (to == null || key.compareTo(to) < 0);
    }
  }

  private final MemTables memTables;
  private final int minKeys;

  /** The runs by their first key; they never overlap. Changed under the lock, read without it. */
  private final ConcurrentSkipListMap<Key, Run> runs = new ConcurrentSkipListMap<>();

  TombstoneRunCache(MemTables memTables) {
    this(memTables, MIN_KEYS);
  }

  /** Creates a cache with a custom minimum run length, for tests, which have fewer keys. */
  TombstoneRunCache(MemTables memTables, int minKeys) {
    this.memTables = memTables;
    this.minKeys = minKeys;
  }

  /**
   * Returns the rest of {@code range} behind the run that holds {@code key}, in the order of the
   * scan. Returns null if there is no such run that {@code snapshot} can use, or if the run is
   * short.
   */
  @Nullable KeyRange restAfterRun(Key key, KeyRange range, boolean reverse, long snapshot) {
    Run run = containing(key);
    long keys = 0;
    @Nullable Key edge = null;
    while (run != null && run.revision <= snapshot) {
      keys += run.keys;
      edge = reverse ? run.from : run.to;
      if (edge == null) {
        break;
      }
      run = reverse ? endingAt(edge) : containing(edge);
    }
    return keys < minKeys ? null : rest(range, key, edge, reverse);
  }

  private @Nullable Run containing(Key key) {
    Map.Entry<Key, Run> entry = runs.floorEntry(key);
    return entry != null && entry.getValue().holds(key) ? entry.getValue() : null;
  }

  private @Nullable Run endingAt(Key edge) {
    Map.Entry<Key, Run> entry = runs.lowerEntry(edge);
    return entry != null && edge.equals(entry.getValue().to) ? entry.getValue() : null;
  }

  private static KeyRange rest(KeyRange range, Key key, @Nullable Key edge, boolean reverse) {
    if (reverse) {
      Key start = range.start();
      Key end = edge == null ? key : edge;
      return new KeyRange(start, start != null && end.compareTo(start) < 0 ? start : end);
    }
    Key end = range.end();
    if (edge == null || (end != null && edge.compareTo(end) > 0)) {
      return end == null ? new KeyRange(key, key) : new KeyRange(end, end);
    }
    return new KeyRange(edge, end);
  }

  /**
   * Learns that a scan found no live key in {@code range} and skipped {@code keys} deleted keys.
   * The scan's {@code snapshot} must still be registered.
   */
  void learn(KeyRange range, long keys, long snapshot) {
    Key from = range.first();
    Key to = range.end();
    if (range.isEmpty()
        || from.length() > MAX_KEY_BYTES
        || (to != null && to.length() > MAX_KEY_BYTES)
        || (keys < minKeys && endingAt(from) == null && (to == null || !runs.containsKey(to)))) {
      return;
    }
    // Most of the check without the lock, which commits wait for.
    long checked = memTables.lastCommit();
    if (memTables.mayHavePut(range, snapshot)) {
      return;
    }
    synchronized (this) {
      if (!memTables.mayHavePut(range, Math.max(checked, snapshot))) {
        add(from, to, snapshot, keys);
      }
    }
  }

  /**
   * Learns that a commit has deleted a range. Must be called under the commit lock, after the
   * commit went into a memtable and before {@link #written} is called for it.
   */
  void deleted(KeyRange range, long revision) {
    Key from = range.first();
    Key to = range.end();
    if (from.length() <= MAX_KEY_BYTES && (to == null || to.length() <= MAX_KEY_BYTES)) {
      synchronized (this) {
        add(from, to, revision, minKeys);
      }
    }
  }

  @GuardedBy("this")
  private void add(Key givenFrom, @Nullable Key givenTo, long snapshot, long keys) {
    Key from = givenFrom;
    @Nullable Key to = givenTo;
    Run left = containing(from);
    if (left != null && left.revision <= snapshot) {
      if (left.to == null) {
        return;
      }
      from = left.to;
    } else if (left != null) {
      return; // of a newer revision, and this one reaches no further back than it can be sure of
    }
    if (to != null && from.compareTo(to) >= 0) {
      return;
    }
    Map.Entry<Key, Run> last = to == null ? runs.lastEntry() : runs.lowerEntry(to);
    if (last != null && last.getKey().compareTo(from) > 0 && reachesBeyond(last.getValue(), to)) {
      to = last.getKey();
    }
    (to == null ? runs.tailMap(from, true) : runs.subMap(from, to)).clear();
    merge(new Run(from, to, snapshot, keys));
  }

  private static boolean reachesBeyond(Run run, @Nullable Key to) {
    return to != null && (run.to == null || run.to.compareTo(to) > 0);
  }

  @GuardedBy("this")
  private void merge(Run added) {
    Run run = added;
    while (true) {
      Run left = endingAt(run.from);
      if (left != null && left.keys <= 2 * run.keys) {
        runs.remove(left.from);
        run = joined(left, run);
        continue;
      }
      Run right = run.to == null ? null : runs.get(run.to);
      if (right == null || right.keys > 2 * run.keys) {
        break;
      }
      runs.remove(right.from);
      run = joined(run, right);
    }
    if (runs.size() >= MAX_RUNS) {
      runs.remove(Collections.min(runs.values(), Comparator.comparingLong(Run::keys)).from);
    }
    runs.put(run.from, run);
  }

  private static Run joined(Run left, Run right) {
    return new Run(
        left.from, right.to, Math.max(left.revision, right.revision), left.keys + right.keys);
  }

  /**
   * Splits the runs at keys that were put, which are live now; a large commit ends all runs that it
   * touches. Must be called after {@code writes} went into a memtable and before they become
   * visible.
   */
  synchronized void written(List<Write> writes) {
    if (runs.isEmpty()) {
      return;
    }
    if (writes instanceof SortedWrites sorted) {
      if (sorted.summary().deletes() < sorted.size()) {
        runs.values().removeIf(run -> !sorted.in(new KeyRange(run.from, run.to)).isEmpty());
      }
      return;
    }
    Key lowest = runs.firstKey();
    Key bound = runs.lastEntry().getValue().to;
    for (int i = 0; i < writes.size(); i++) {
      Key key = writes.get(i).key();
      if (writes.get(i).value() != null
          && key.compareTo(lowest) >= 0
          && (bound == null || key.compareTo(bound) < 0)) {
        splitAt(key);
      }
    }
  }

  /**
   * Splits the run that contains {@code key}. Because the number of keys on each side is unknown,
   * each part is assumed to have half of the keys. A run that is refilled with live keys therefore
   * eventually disappears.
   */
  @GuardedBy("this")
  private void splitAt(Key key) {
    Run run = containing(key);
    if (run == null) {
      return;
    }
    runs.remove(run.from);
    long half = run.keys / 2;
    if (half < minKeys) {
      return;
    }
    if (run.from.compareTo(key) < 0) {
      runs.put(run.from, new Run(run.from, key, run.revision, half));
    }
    Key next = key.successor();
    if ((run.to == null || next.compareTo(run.to) < 0) && runs.size() < MAX_RUNS) {
      runs.put(next, new Run(next, run.to, run.revision, half));
    }
  }

  int size() {
    return runs.size();
  }
}
