package io.varve.model.capacity;

/**
 * Bounds for what is kept in the heap. Each is a constant in a large heap, and a share of a small
 * one. Thread-safe.
 */
public final class HeapShare {
  private HeapShare() {}

  /** Returns the largest heap of this process divided by {@code parts}, but at most {@code max}. */
  public static int of(int parts, int max) {
    return Math.clamp(Runtime.getRuntime().maxMemory() / parts, 1, max);
  }
}
