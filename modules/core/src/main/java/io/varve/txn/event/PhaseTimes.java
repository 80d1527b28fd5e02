package io.varve.txn.event;

import java.util.Arrays;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The duration of each phase of a commit, without the phases that it did not reach. Written by the
 * committing thread; read once the transaction is over.
 */
@SuppressWarnings("EnumOrdinal") // array indexes, never stored: a map would allocate
public final class PhaseTimes {
  private static final long ABSENT = -1;
  private static final int PHASES = CommitPhase.values().length;

  /**
   * The times of a transaction that is not timed or never tried to commit. Never reads the clock.
   */
  public static final PhaseTimes NONE = new PhaseTimes(null);

  private final @Nullable LongSupplier nanoTime;
  private final long[] nanos = new long[PHASES];
  private long lastNanos;

  private PhaseTimes(@Nullable LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    Arrays.fill(nanos, ABSENT);
  }

  public static PhaseTimes start(LongSupplier nanoTime) {
    PhaseTimes times = new PhaseTimes(nanoTime);
    times.lastNanos = nanoTime.getAsLong();
    return times;
  }

  public boolean isTimed() {
    return nanoTime != null;
  }

  /** Ends {@code phase} now; it began when the previous phase ended. */
  public void end(CommitPhase phase) {
    if (nanoTime != null) {
      endAt(phase, nanoTime.getAsLong());
    }
  }

  public void endAt(CommitPhase phase, long thenNanos) {
    if (nanoTime != null) {
      int index = phase.ordinal();
      nanos[index] = Math.max(0, nanos[index]) + Math.max(0, thenNanos - lastNanos);
      lastNanos = thenNanos;
    }
  }

  /** Whether the commit reached this phase. */
  public boolean has(CommitPhase phase) {
    return nanos[phase.ordinal()] != ABSENT;
  }

  /** Nanoseconds of this phase; 0 if the commit did not reach it. */
  public long nanos(CommitPhase phase) {
    return Math.max(0, nanos[phase.ordinal()]);
  }

  public long sumNanos() {
    return Arrays.stream(nanos).filter(each -> each != ABSENT).sum();
  }
}
