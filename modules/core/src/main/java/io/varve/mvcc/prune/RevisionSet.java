package io.varve.mvcc.prune;

import io.varve.mvcc.table.Sweep;
import java.util.BitSet;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * A set of marked revisions, from a first revision on, with a bounded heap size. If the set grows
 * too large, it stops covering the highest revisions. Revisions that the set does not cover count
 * as marked. Not thread-safe.
 */
final class RevisionSet implements Sweep.Revisions {
  static final int PAGE_REVISIONS = 1024;

  /** The bitmaps that contain at least one mark, by the first revision of each bitmap. */
  private final NavigableMap<Long, BitSet> pages = new TreeMap<>();

  private final int maxPages;
  private final long from;
  private long below;

  RevisionSet(long from, long below, int maxPages) {
    this.from = from;
    this.below = below;
    this.maxPages = maxPages;
  }

  /** The first revision above the revisions that this set covers. */
  long below() {
    return below;
  }

  void add(long revision) {
    if (revision >= from && revision < below) {
      int bit = (int) (revision % PAGE_REVISIONS);
      pages.computeIfAbsent(revision - bit, _ -> new BitSet()).set(bit);
      if (pages.size() > maxPages) {
        below = pages.pollLastEntry().getKey();
      }
    }
  }

  @Override
  public boolean hasAny(long above, long upTo) {
    long first = above + 1;
    if (first < from || upTo >= below) {
      return true;
    }
    for (var page : pages.subMap(first - first % PAGE_REVISIONS, true, upTo, true).entrySet()) {
      int bit = page.getValue().nextSetBit((int) Math.max(0, first - page.getKey()));
      if (bit >= 0) {
        return page.getKey() + bit <= upTo;
      }
    }
    return false;
  }
}
