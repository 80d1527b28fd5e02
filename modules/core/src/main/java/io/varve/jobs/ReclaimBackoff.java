package io.varve.jobs;

import io.varve.model.Revision;
import java.time.Duration;

/**
 * Decides when to reclaim space again while a disk or quota alarm lasts. Used by one thread at a
 * time.
 */
final class ReclaimBackoff {
  /*
   * Deletes free space only once they are flushed and pruned, so the next attempt follows soon
   * after a commit. Without commits, versions only become removable with time, and each pause is
   * twice the previous one.
   */
  private static final long FIRST_PAUSE_NANOS = Duration.ofSeconds(2).toNanos();
  private static final long LONGEST_PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  private Revision seen = Revision.ZERO;
  private long lastNanos;
  private long pauseNanos = FIRST_PAUSE_NANOS;

  /** Resets the backoff: an alarm has started or changed, so space is reclaimed at once. */
  void reset(Revision visible, long nowNanos) {
    seen = visible;
    lastNanos = nowNanos;
    pauseNanos = FIRST_PAUSE_NANOS;
  }

  /** Whether the next attempt is due. If so, the next pause begins. */
  boolean isDue(Revision visible, long nowNanos) {
    if (!visible.equals(seen)) {
      seen = visible;
      pauseNanos = FIRST_PAUSE_NANOS;
    }
    if (nowNanos - lastNanos < pauseNanos) {
      return false;
    }
    lastNanos = nowNanos;
    pauseNanos = Math.min(2 * pauseNanos, LONGEST_PAUSE_NANOS);
    return true;
  }
}
