package io.varve.log.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.LogErrors;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Gives the files of trimmed segments to the pool, oldest first, each after its last reader has
 * released it. Because of this order, the files that remain after a crash form the end of the log,
 * without a gap.
 */
final class SegmentRecycler {
  private final LogSettings settings;
  private final SegmentPreallocator preallocator;

  @GuardedBy("this")
  private final Deque<Segment> retired = new ArrayDeque<>();

  /** Why the oldest retired file could not be removed, or null if there was no failure. */
  private volatile @Nullable IOException failure;

  SegmentRecycler(LogSettings settings, SegmentPreallocator preallocator) {
    this.settings = settings;
    this.preallocator = preallocator;
  }

  /** Takes a segment that was removed from the chain. */
  void retire(Segment segment) {
    segment.retire();
    synchronized (this) {
      retired.add(segment);
    }
    drain();
  }

  /** Gives files that are no longer read to the pool, in the background. */
  void drain() {
    settings.preparer().execute(this::recycleUnpinned);
  }

  /**
   * Tries again to remove a file whose removal has failed. Throws {@code STORAGE_IO} if the removal
   * fails again.
   */
  void requireDrained() {
    if (failure != null) {
      drain();
    }
    IOException last = failure;
    if (last != null) {
      throw LogErrors.of("remove a file of its log", last);
    }
  }

  /** The segments whose files have not been given to the pool yet. */
  synchronized List<Segment> waiting() {
    return List.copyOf(retired);
  }

  private synchronized void recycleUnpinned() {
    while (!retired.isEmpty() && !retired.getFirst().isPinned()) {
      Segment oldest = retired.getFirst();
      try {
        oldest.closeReading();
        preallocator.recycle(oldest, /* isRetry= */ failure != null);
      } catch (IOException e) {
        failure = e;
        return; // The newer ones stay, too.
      }
      failure = null;
      retired.removeFirst();
    }
  }
}
