package io.varve.memtable;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The ranges that were deleted by the commits of one memtable. One thread at a time adds ranges;
 * any number of threads read without a lock.
 */
final class RangeTombstones {
  /*
   * The keys are divided into fragments that were deleted at the same revisions. To divide one in
   * two, its upper part is put first: until the lower one is replaced, a reader finds either part
   * where it was before.
   */
  private final ConcurrentNavigableMap<Key, Fragment> byStart = new ConcurrentSkipListMap<>();

  /**
   * Whether no range was deleted. In that case, this check is the only cost that range deletes add
   * to a read.
   */
  private volatile boolean isEmpty = true;

  /**
   * A run of keys that ends before {@code end}, or is unbounded.
   *
   * @param newest the tombstones of the deletes that cover these keys, newest first
   */
  private record Fragment(@Nullable Key end, VersionNode newest) {
    boolean reaches(Key key) {
      return end == null || key.compareTo(end) < 0;
    }
  }

  boolean isEmpty() {
    return isEmpty;
  }

  /**
   * Adds a range, which must not be empty; {@code revision} must be above all revisions that were
   * added before. Returns the number of fragments that this call added or replaced.
   */
  int add(KeyRange range, long revision) {
    int fragments = 0;
    divideAt(range.first());
    if (range.end() != null) {
      divideAt(range.end());
    }
    @Nullable Key gap = range.first();
    for (Map.Entry<Key, Fragment> known : within(range).entrySet()) {
      if (gap != null && gap.compareTo(known.getKey()) < 0) {
        byStart.put(gap, new Fragment(known.getKey(), new VersionNode(revision, null, null)));
        fragments++;
      }
      Fragment fragment = known.getValue();
      byStart.put(
          known.getKey(),
          new Fragment(fragment.end, new VersionNode(revision, null, fragment.newest)));
      fragments++;
      gap = fragment.end;
    }
    if (gap != null && !gap.equals(range.end())) {
      byStart.put(gap, new Fragment(range.end(), new VersionNode(revision, null, null)));
      fragments++;
    }
    isEmpty = false;
    return fragments;
  }

  private ConcurrentNavigableMap<Key, Fragment> within(KeyRange range) {
    return range.end() == null
        ? byStart.tailMap(range.first(), true)
        : byStart.subMap(range.first(), range.end());
  }

  private void divideAt(Key key) {
    Map.Entry<Key, Fragment> below = byStart.lowerEntry(key);
    if (below != null && below.getValue().reaches(key)) {
      Fragment whole = below.getValue();
      byStart.put(key, whole);
      byStart.put(below.getKey(), new Fragment(key, whole.newest));
    }
  }

  private @Nullable VersionNode deletesOf(Key key) {
    Map.Entry<Key, Fragment> floor = isEmpty ? null : byStart.floorEntry(key);
    return floor != null && floor.getValue().reaches(key) ? floor.getValue().newest : null;
  }

  /** The last revision at or below {@code snapshot} at which {@code key} was deleted, or 0. */
  long last(Key key, long snapshot) {
    VersionNode found = VersionNode.at(deletesOf(key), snapshot);
    return found == null ? 0 : found.revision();
  }

  /**
   * The first revision between {@code above} and {@code below}, both exclusive, at which {@code
   * key} was deleted, or 0.
   */
  long first(Key key, long above, long below) {
    long first = 0;
    for (VersionNode node = deletesOf(key);
        node != null && node.revision() > above;
        node = node.older()) {
      first = node.revision() < below ? node.revision() : 0;
    }
    return first;
  }
}
