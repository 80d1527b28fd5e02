package io.varve.mvcc.gc;

import io.varve.model.Retention;
import java.time.Duration;
import java.util.function.LongSupplier;

/** The bounds of one run of prune: rule, cutoff and time. Used by one thread. */
final class PruneRun {
  private final Retention retention;
  private final long cutoff;
  private final LongSupplier flushed;
  private final boolean dry;
  private final Runnable yieldPoint;
  private final LongSupplier nanoTime;
  private long deadlineNanos;

  /**
   * @param retention the rule
   * @param cutoff the last revision that is old enough by the rule
   * @param flushed the flushed revision, which a flush may move between two steps
   * @param dry whether to only count
   * @param budget how long it may take, not counting the time that it yields to flushes
   * @param yieldPoint called between two steps to let other work go first
   * @param nanoTime the clock that measures the budget
   */
  PruneRun(
      Retention retention,
      long cutoff,
      LongSupplier flushed,
      boolean dry,
      Duration budget,
      Runnable yieldPoint,
      LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.retention = retention;
    this.cutoff = cutoff;
    this.flushed = flushed;
    this.dry = dry;
    this.yieldPoint = yieldPoint;
    this.deadlineNanos = nanoTime.getAsLong() + budget.toNanos();
  }

  /** Lets waiting work go first. Returns whether there is time for another step after that. */
  boolean yieldAndCheckTime() {
    long began = nanoTime.getAsLong();
    yieldPoint.run();
    long now = nanoTime.getAsLong();
    // Otherwise a store that flushes without a pause would never be pruned.
    deadlineNanos += now - began;
    return now - deadlineNanos < 0;
  }

  Retention retention() {
    return retention;
  }

  long cutoff() {
    return cutoff;
  }

  long flushed() {
    return flushed.getAsLong();
  }

  boolean isDry() {
    return dry;
  }

  PruneStep.Rule rule(long position) {
    return new PruneStep.Rule(retention.keepVersions(), cutoff, flushed(), position, dry);
  }
}
