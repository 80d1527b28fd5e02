package io.varve.faults.soak;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * The time for which this process has been running, without pauses such as those of SIGSTOP. It
 * takes a long gap between two readings for a pause, so one thread must keep reading it.
 * Thread-safe.
 */
final class AwakeClock {
  /** Below the election timeout of {@link SoakNode}, and far below its other timeouts. */
  private static final Duration SHORTEST_PAUSE = Duration.ofSeconds(2);

  /** Long enough for a cluster to elect a leader. */
  private static final Duration RECOVERY = Duration.ofSeconds(30);

  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private long lastNanos;

  @GuardedBy("this")
  private Duration awake = Duration.ZERO;

  @GuardedBy("this")
  private Duration recovered = Duration.ZERO;

  AwakeClock(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.lastNanos = nanoTime.getAsLong();
  }

  synchronized Duration now() {
    Duration gap = Duration.ofNanos(nanoTime.getAsLong() - lastNanos);
    lastNanos += gap.toNanos();
    if (gap.compareTo(SHORTEST_PAUSE) < 0) {
      awake = awake.plus(gap);
    } else {
      recovered = awake.plus(RECOVERY);
    }
    return awake;
  }

  /** Whether a pause may have disturbed what began at this reading. */
  synchronized boolean hasPausedSince(Duration began) {
    var _ = now();
    return began.compareTo(recovered) < 0;
  }
}
