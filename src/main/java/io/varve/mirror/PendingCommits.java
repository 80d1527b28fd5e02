package io.varve.mirror;

import io.varve.log.WriteSet;
import io.varve.model.Entry;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.capacity.HeapShare;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * The commits that a mirror has ordered but not awaited yet, so that they share syncs. Each commit
 * keeps its keys and values in the heap until it is awaited, even after a flush. Used by one
 * thread.
 */
final class PendingCommits {
  static final int MAX_COMMITS = 1_000;

  /** Enough for a full commit of a {@link RangeCopy}, which is synced while the next is read. */
  static final long MAX_HEAP_BYTES = HeapShare.of(8, 32 << 20);

  private record Pending(Supplier<Revision> outcome, long heapBytes) {}

  private final Queue<Pending> oldestFirst = new ArrayDeque<>();
  private long heapBytes;

  /** Adds an ordered commit, and waits for the oldest commits while a limit is exceeded. */
  void add(WriteSet changes, Supplier<Revision> outcome) {
    long bytes =
        changes.writes().stream().mapToLong(one -> Entry.heapBytes(one.key(), one.value())).sum()
            + changes.deletedRanges().stream().mapToLong(KeyRange::heapBytes).sum();
    oldestFirst.add(new Pending(outcome, bytes));
    heapBytes += bytes;
    while (oldestFirst.size() > MAX_COMMITS || heapBytes > MAX_HEAP_BYTES) {
      awaitOldest();
    }
  }

  void awaitAll() {
    while (!oldestFirst.isEmpty()) {
      awaitOldest();
    }
  }

  private void awaitOldest() {
    Pending oldest = oldestFirst.remove();
    heapBytes -= oldest.heapBytes;
    var _ = oldest.outcome.get();
  }
}
