package io.varve.txn.bulk;

import java.util.Arrays;
import java.util.stream.DoubleStream;

/**
 * Sizes chunks by feedback: after each chunk it computes the relative standard deviation (RSD) of
 * the throughput over the last chunks. Up to the target the next chunk grows, above it the next
 * chunk shrinks. Not thread-safe.
 */
final class AdaptiveBatchSizer {
  private final AdaptiveBatchSettings settings;
  private final double[] rates;
  private int chunk;
  private int chunks;

  /** Chunks that count toward the throughput. */
  private int measured;

  private double sum;
  private double best;
  private double last;

  /**
   * Sizes a load of {@code expected} entries, 0 if unknown; the first chunk takes an eighth of
   * them.
   */
  AdaptiveBatchSizer(AdaptiveBatchSettings settings, long expected) {
    this.settings = settings;
    this.rates = new double[settings.window()];
    long initial = Math.clamp(expected / 8, settings.initialMin(), settings.initialMax());
    this.chunk = clamp(initial);
  }

  /** The target size of the next chunk, in entries. */
  int chunk() {
    return chunk;
  }

  /** How long an entry may wait for the rest of its chunk. */
  long maxDelayNanos() {
    return settings.maxDelay().toNanos();
  }

  /** Whether a chunk of this size is full. */
  boolean isFull(long entries, long bytes) {
    return entries >= chunk || bytes >= settings.maxBytes();
  }

  /** Learns from a chunk that was written, and sizes the next one. */
  void written(long entries, long nanos) {
    double rate = entries * 1e9 / Math.max(1, nanos);
    rates[measured % rates.length] = rate;
    chunks++;
    measured++;
    sum += rate;
    best = Math.max(best, rate);
    last = rate;
    double factor =
        rsd() <= settings.targetRsd() ? 1 + settings.adjustUp() : 1 - settings.adjustDown();
    chunk = clamp(Math.round(chunk * factor));
  }

  /**
   * Counts a chunk that the delay ended. Its rate is that of the sender, so it does not affect the
   * size of the next chunk.
   */
  void writtenEarly(long entries, long nanos) {
    chunks++;
    last = entries * 1e9 / Math.max(1, nanos);
    best = Math.max(best, last);
  }

  private int clamp(long entries) {
    return Math.clamp(entries, settings.minChunk(), settings.maxChunk());
  }

  int chunks() {
    return chunks;
  }

  /** Entries a second, the mean over all chunks. */
  double averageRate() {
    return measured == 0 ? last : sum / measured;
  }

  /** Entries a second, of the best chunk. */
  double bestRate() {
    return best;
  }

  /** Entries a second, of the last chunk. */
  double lastRate() {
    return last;
  }

  /** Entries a second, the mean over the window. */
  double windowRate() {
    return window().average().orElse(0);
  }

  private DoubleStream window() {
    return Arrays.stream(rates).limit(measured);
  }

  /** Standard deviation of the throughput over the window, in entries a second. */
  double standardDeviation() {
    double mean = windowRate();
    return Math.sqrt(window().map(rate -> (rate - mean) * (rate - mean)).average().orElse(0));
  }

  /** {@link #standardDeviation()} as a part of {@link #windowRate()}; 0 before the second chunk. */
  double rsd() {
    double mean = windowRate();
    return mean == 0 ? 0 : standardDeviation() / mean;
  }
}
