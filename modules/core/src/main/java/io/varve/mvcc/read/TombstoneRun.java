package io.varve.mvcc.read;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * The run of deleted keys that a scan is skipping, from the last live key or the start of the scan.
 * Skips runs that are known, and remembers new runs. Used by one thread.
 */
final class TombstoneRun {
  /** Deleted keys to skip between two lookups of a known run. */
  private static final int KEYS_PER_LOOKUP = 16;

  private final TombstoneRunCache runs;
  private final boolean reverse;
  private final long snapshot;

  /**
   * Where the run begins in the order of the scan. The bound is inclusive in an ascending scan, and
   * exclusive in a descending scan.
   */
  private @Nullable Key edge;

  private long keys;

  /** Begins a scan of {@code range}. */
  TombstoneRun(TombstoneRunCache runs, KeyRange range, boolean reverse, long snapshot) {
    this.runs = runs;
    this.reverse = reverse;
    this.snapshot = snapshot;
    this.edge = reverse ? range.end() : range.start();
  }

  /** Returns {@code range} without the run of deleted keys at its start, if such a run is known. */
  KeyRange first(KeyRange range) {
    Key start = range.start();
    KeyRange rest =
        reverse || start == null ? null : runs.restAfterRun(start, range, false, snapshot);
    if (rest == null) {
      return range;
    }
    edge = rest.start();
    return rest;
  }

  /**
   * Skips a deleted key. If the key belongs to a known run, returns the rest of {@code range} after
   * that run; otherwise returns null.
   */
  @Nullable KeyRange dead(Key key, KeyRange range) {
    KeyRange rest =
        keys % KEYS_PER_LOOKUP == 0 ? runs.restAfterRun(key, range, reverse, snapshot) : null;
    if (rest == null) {
      keys++;
      return null;
    }
    endsBefore(key);
    edge = reverse ? rest.end() : rest.start();
    return rest;
  }

  /** Called when the scan has reached a live key. */
  void live(Key key) {
    endsBefore(key);
    edge = reverse ? key : key.successor();
  }

  /** Called when the scan ends before {@code key}, which may be live. */
  void endsBefore(Key key) {
    if (keys > 0) {
      runs.learn(
          reverse ? new KeyRange(key.successor(), edge) : new KeyRange(edge, key), keys, snapshot);
    }
    keys = 0;
  }

  /** Called when the scan has reached the end of its range. */
  void endsWith(KeyRange range) {
    if (keys > 0) {
      runs.learn(
          reverse ? new KeyRange(range.start(), edge) : new KeyRange(edge, range.end()),
          keys,
          snapshot);
    }
    keys = 0;
  }
}
