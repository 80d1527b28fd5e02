package io.varve.memtable;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;

/** The distinct keys of a memtable, sorted on demand. */
final class LazySortedIndex {
  /*
   * Commits append keys, in any order, at the cost of a store into an array. A scan sorts what was
   * appended since the last scan into a run of its own and merges runs of like size, as a
   * log-structured merge tree does, so that n keys cost O(n log n) over all scans and there are
   * never more than O(log n) runs. A skip list instead would make every commit pay for order:
   * measured, it takes a quarter of the writes of a hash table.
   */
  private final AppendOnlyList<MemTableEntry> appended;

  @GuardedBy("this")
  private final List<MemTableEntry[]> runs = new ArrayList<>();

  @GuardedBy("this")
  private int sorted;

  /** Orders the entries of a list that may grow. No two of them may have the same key. */
  LazySortedIndex(AppendOnlyList<MemTableEntry> appended) {
    this.appended = appended;
  }

  /**
   * All entries added so far, as sorted arrays which share no key. Callers must not change them.
   */
  synchronized List<MemTableEntry[]> runs() {
    int upTo = appended.size();
    if (upTo > sorted) {
      MemTableEntry[] run = new MemTableEntry[upTo - sorted];
      for (int i = 0; i < run.length; i++) {
        run[i] = appended.get(sorted + i);
      }
      KeySort.sort(run);
      runs.add(run);
      sorted = upTo;
      while (runs.size() > 1 && 2 * runs.getLast().length >= runs.get(runs.size() - 2).length) {
        // Merged before anything is removed: where there is no memory, no key is lost.
        MemTableEntry[] merged = KeySort.merge(runs.get(runs.size() - 2), runs.getLast());
        runs.removeLast();
        runs.set(runs.size() - 1, merged);
      }
    }
    return List.copyOf(runs);
  }
}
