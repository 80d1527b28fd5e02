package io.varve.txn.bulk;

import io.varve.model.Revision;
import io.varve.txn.bulk.AdaptiveBatchSettings.Feedback;
import java.util.Arrays;
import java.util.function.Supplier;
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

  /** Learns from a chunk that was written, and sizes the next chunk. */
  void written(long entries, long nanos) {
    count(entries, nanos);
    rates[measured++ % rates.length] = last;
    sum += last;
    Feedback rule = settings.feedback();
    double factor = rsd() <= rule.targetRsd() ? 1 + rule.adjustUp() : 1 - rule.adjustDown();
    chunk = clamp(Math.round(chunk * factor));
  }

  /**
   * Counts a chunk without sizing the next one. That is all for a chunk that the maximum delay has
   * ended, because the sender determines its rate.
   */
  void count(long entries, long nanos) {
    chunks++;
    last = entries * 1e9 / Math.max(1, nanos);
    best = Math.max(best, last);
  }

  private int clamp(long entries) {
    return Math.clamp(entries, settings.minChunk(), settings.maxChunk());
  }

  /** Describes the chunk that was written last. */
  AdaptiveBatchChunk lastChunk(long entries, Supplier<Revision> revision) {
    return new AdaptiveBatchChunk(chunks, entries, last, rsd(), revision);
  }

  /** Describes all chunks so far. */
  AdaptiveBatchReport report(long entries, Revision revision) {
    double average = measured == 0 ? last : sum / measured;
    return new AdaptiveBatchReport(
        entries, chunks, chunk, average, best, window().average().orElse(0), rsd(), revision);
  }

  private DoubleStream window() {
    return Arrays.stream(rates).limit(measured);
  }

  /**
   * The standard deviation of the throughput over the window, as a fraction of its mean; 0 before
   * the second chunk.
   */
  private double rsd() {
    double mean = window().average().orElse(0);
    double variance = window().map(rate -> (rate - mean) * (rate - mean)).average().orElse(0);
    return mean == 0 ? 0 : Math.sqrt(variance) / mean;
  }
}
