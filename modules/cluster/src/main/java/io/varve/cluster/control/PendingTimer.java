package io.varve.cluster.control;

import io.varve.cluster.control.NodeView.Pending;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a leader has waited for the same work. A pause of the process does not count.
 */
final class PendingTimer {
  /** The slowest rate at which a working disk and network take an entry. */
  private static final long MIN_BYTES_PER_SECOND = 2 << 20;

  private @Nullable Pending pending;
  private long checkedMs;
  private long waitedMs;

  /** Whether {@code now} has been pending for {@code limitMs}, plus the time for its bytes. */
  boolean isOverdue(@Nullable Pending now, long nowMs, long limitMs) {
    waitedMs =
        now != null && now.equals(pending)
            ? waitedMs + Math.min(nowMs - checkedMs, Step.TICK_MS)
            : 0;
    pending = now;
    checkedMs = nowMs;
    return now != null && waitedMs >= limitMs + now.bytes() * 1000 / MIN_BYTES_PER_SECOND;
  }
}
