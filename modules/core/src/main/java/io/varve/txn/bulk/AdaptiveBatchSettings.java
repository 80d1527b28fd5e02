package io.varve.txn.bulk;

import java.time.Duration;

/**
 * The settings of {@link AdaptiveBatchSizer}.
 *
 * @param minChunk smallest size of a chunk, in entries
 * @param maxChunk largest size of a chunk, in entries
 * @param initialMin smallest size of the first chunk, in entries
 * @param initialMax largest size of the first chunk, in entries
 * @param maxBytes bytes of keys and values at which a chunk ends in any case
 * @param feedback how the size of a chunk follows the throughput
 * @param maxDelay how long an entry may wait for the rest of its chunk
 */
public record AdaptiveBatchSettings(
    int minChunk,
    int maxChunk,
    int initialMin,
    int initialMax,
    long maxBytes,
    Feedback feedback,
    Duration maxDelay) {
  /** Even the smallest chunk is a run that can leave the heap during a long load. */
  public static final AdaptiveBatchSettings DEFAULTS =
      new AdaptiveBatchSettings(
          32_000,
          128_000,
          32_000,
          64_000,
          8L << 20,
          new Feedback(0.08, 0.15, 0.30, 6),
          Duration.ofSeconds(2));

  /**
   * The rule by which chunks grow and shrink.
   *
   * @param targetRsd relative standard deviation of the throughput up to which chunks grow; 0.08 is
   *     8 %
   * @param adjustUp fraction by which a chunk grows
   * @param adjustDown fraction by which a chunk shrinks; below 1
   * @param window chunks over which the deviation is taken; 2 or more
   */
  public record Feedback(double targetRsd, double adjustUp, double adjustDown, int window) {}
}
