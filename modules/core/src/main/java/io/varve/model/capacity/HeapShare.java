package io.varve.model.capacity;

/**
 * Computes limits for data that is kept in the heap. Each limit is a constant if the heap is large,
 * and a fraction of the heap if the heap is small. Thread-safe.
 */
public final class HeapShare {
  private HeapShare() {}

  /**
   * Returns the maximum heap size of this process divided by {@code parts}, but at most {@code
   * max}.
   */
  public static int of(int parts, int max) {
    return Math.clamp(Runtime.getRuntime().maxMemory() / parts, 1, max);
  }
}
