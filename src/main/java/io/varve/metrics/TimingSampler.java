package io.varve.metrics;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Selects the transactions that are timed: all of them up to a rate, and a random sample beyond it.
 * So timing never takes more than a small, fixed part of a processor. Thread-safe.
 *
 * <p>Taking every n-th transaction would not do: transactions that come in a rhythm, such as those
 * of one batch of commits, would be selected by their place in it.
 */
final class TimingSampler {
  /**
   * Timing one costs a microsecond or two, so all of them take at most a hundredth of a processor.
   */
  static final int MAX_PER_SECOND = 5_000;

  /** One of {@code mask + 1}, a power of two, is timed. */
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

  /** Returns n where one in n transactions is timed. */
  int sampleInterval() {
    return mask + 1;
  }
}
