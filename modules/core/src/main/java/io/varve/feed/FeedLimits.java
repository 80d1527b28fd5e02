package io.varve.feed;

/**
 * The limits of the events that wait in the heap for watchers. A watcher that exceeds a limit reads
 * from the log again.
 *
 * @param watcherEvents most events that wait for one watcher
 * @param watcherBytes most bytes of keys and values that wait for one watcher
 * @param allBytes most bytes that wait for all watchers; a shared event counts once
 */
public record FeedLimits(int watcherEvents, long watcherBytes, long allBytes) {
  /** Returns limits for a service with a heap of {@code heapBytes}. */
  public static FeedLimits ofHeap(long heapBytes) {
    return new FeedLimits(1_024, 1 << 20, heapBytes / 32);
  }
}
