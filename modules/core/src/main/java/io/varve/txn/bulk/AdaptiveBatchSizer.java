package io.varve.txn.bulk;

import io.varve.txn.bulk.AdaptiveBatchSettings.Feedback;
import java.util.Arrays;
import java.util.stream.DoubleStream;

/**
 * Sizes chunks by feedback. After each chunk, the sizer computes the relative standard deviation
 * (RSD) of the throughput over the last chunks. If the RSD is at most the target, the next chunk
 * grows; otherwise the next chunk shrinks. Not thread-safe.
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
   * Creates a sizer for a load of {@code expected} entries, or 0 if the number is unknown. The
   * first chunk takes an eighth of the expected entries.
   */
  AdaptiveBatchSizer(AdaptiveBatchSettings settings, long expected) {
    this.settings = settings;
    this.rates = new double[settings.feedback().window()];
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

  /** Learns from a chunk that was written, and sizes the next chunk. */
  void written(long entries, long nanos) {
    double rate = entries * 1e9 / Math.max(1, nanos);
    rates[measured % rates.length] = rate;
    chunks++;
    measured++;
    sum += rate;
    best = Math.max(best, rate);
    last = rate;
    Feedback rule = settings.feedback();
    double factor = rsd() <= rule.targetRsd() ? 1 + rule.adjustUp() : 1 - rule.adjustDown();
    chunk = clamp(Math.round(chunk * factor));
  }

  /**
   * Counts a chunk that was ended by the maximum delay. The rate of such a chunk is determined by
   * the sender, so the chunk does not affect the size of the next chunk.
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

  /** The mean throughput of all chunks, in entries per second. */
  double averageRate() {
    return measured == 0 ? last : sum / measured;
  }

  /** The throughput of the fastest chunk, in entries per second. */
  double bestRate() {
    return best;
  }

  /** The throughput of the last chunk, in entries per second. */
  double lastRate() {
    return last;
  }

  /** The mean throughput of the chunks in the window, in entries per second. */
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

  /**
   * {@link #standardDeviation()} as a fraction of {@link #windowRate()}; 0 before the second chunk.
   */
  double rsd() {
    double mean = windowRate();
    return mean == 0 ? 0 : standardDeviation() / mean;
  }
}
