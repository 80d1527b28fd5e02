package io.varve.cluster.read;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Holds back the entries that a new leader has committed until the {@link LeaderLease} of every
 * earlier leader has expired. Thread-safe.
 */
public final class LeaseExpiryWait {
  /**
   * The duration of the wait, which suffices as long as no clock runs more than 1.5 times as fast
   * as another clock.
   */
  static final Duration WAIT = LeaderLease.DURATION.multipliedBy(3).dividedBy(2);

  private final LongSupplier currentTerm;
  private final LongSupplier commitIndex;
  private final Consumer<Duration> sleeper;

  /** The term of the entry that was applied last. */
  @GuardedBy("this")
  private long appliedTerm = -1;

  /** The entries up to this index were committed before the last wait began. */
  @GuardedBy("this")
  private long awaitedIndex = -1;

  /** Creates the wait of a node; {@code sleeper} is {@link #sleep} except in tests. */
  public LeaseExpiryWait(
      LongSupplier currentTerm, LongSupplier commitIndex, Consumer<Duration> sleeper) {
    this.currentTerm = currentTerm;
    this.commitIndex = commitIndex;
    this.sleeper = sleeper;
  }

  /**
   * Returns when a committed entry may be applied. In the steady state, where this entry and the
   * previous entry belong to the current term, this method returns at once. Entries of earlier
   * terms wait too, because a new leader also commits such entries.
   */
  public synchronized void await(long term, long index) {
    if (index > awaitedIndex && (term != appliedTerm || term != currentTerm.getAsLong())) {
      awaitedIndex = commitIndex.getAsLong();
      sleeper.accept(WAIT);
    }
    appliedTerm = term;
  }

  /** Sleeps for the whole time, also if the thread is interrupted. */
  public static void sleep(Duration time) {
    long endNanos = System.nanoTime() + time.toNanos();
    for (long left = time.toNanos(); left > 0; left = endNanos - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
