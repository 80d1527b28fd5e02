package io.varve.metrics;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Selects the transactions that are timed: all of them up to a rate, and a random sample beyond it.
 * So timing never takes more than a small, fixed part of a processor. Thread-safe.
 *
 * <p>Timing every n-th transaction would bias the sample, because transactions that arrive in a
 * rhythm, such as in batches of commits, would be selected by their position in the batch.
 */
final class TimingSampler {
  /** Timing a transaction costs 1 to 2 microseconds, so this rate uses at most 1 % of a CPU. */
  static final int MAX_PER_SECOND = 5_000;

  /** One in {@code mask + 1} transactions is timed. That number is a power of two. */
  private volatile int mask;

  /** Whether the next transaction is timed. */
  boolean shouldSample() {
    int now = mask;
    return now == 0 || (ThreadLocalRandom.current().nextInt() & now) == 0;
  }

  /** Adapts the sample to a number of transactions per second. */
  void adaptTo(double perSecond) {
    int parts = 1;
    while (perSecond / parts > MAX_PER_SECOND) {
      parts *= 2;
    }
    mask = parts - 1;
  }
}
