package io.varve.mvcc.prune;

import java.time.Duration;
import java.util.function.LongSupplier;

/** The time budget and the progress of one run of prune. Used by one thread. */
final class PruneRun {
  private final Runnable yieldPoint;
  private final LongSupplier nanoTime;
  private long deadlineNanos;

  private long keys;
  private long versions;
  private long bytes;

  /**
   * @param budget how long it may take, not counting the time that it yields to flushes
   * @param yieldPoint called between two steps to let other work go first
   * @param nanoTime the clock that measures the budget
   */
  PruneRun(Duration budget, Runnable yieldPoint, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.yieldPoint = yieldPoint;
    this.deadlineNanos = nanoTime.getAsLong() + budget.toNanos();
  }

  /** Lets a waiting flush run. */
  void yieldToFlush() {
    long began = nanoTime.getAsLong();
    yieldPoint.run();
    // Otherwise a store that flushes without a pause would never be pruned.
    deadlineNanos += nanoTime.getAsLong() - began;
  }

  /** Lets a waiting flush run, and then returns whether any of the time budget is left. */
  boolean yieldAndCheckTime() {
    yieldToFlush();
    return nanoTime.getAsLong() - deadlineNanos < 0;
  }

  /**
   * Gives the next part of the prune a budget of its own, so that an earlier part cannot starve the
   * next part.
   */
  PruneRun restart(Duration budget) {
    deadlineNanos = nanoTime.getAsLong() + budget.toNanos();
    return this;
  }

  void count(long evaluatedKeys, PrunePlan plan) {
    keys += evaluatedKeys;
    versions += plan.removals.size();
    bytes += plan.removedBytes;
  }

  /**
   * Counts a key that was only measured. That is progress too, for which the next run follows at
   * once.
   */
  void countKey() {
    keys++;
  }

  long keys() {
    return keys;
  }

  long versions() {
    return versions;
  }

  long bytes() {
    return bytes;
  }
}
