package io.varve.commit;

import io.varve.log.WriteSet;
import io.varve.model.LimitErrors;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Admits large commits one at a time: the next large commit is ordered only after the previous
 * large commit is logged. Because every commit waits for all commits that were ordered before it,
 * this limit ensures that a small commit waits for at most one large commit. Thread-safe.
 */
public final class LargeCommitLimiter {
  /** The size from which a commit is large, in bytes of keys and values. */
  public static final long MIN_BYTES = 1 << 20;

  private final Semaphore turn = new Semaphore(1, true);
  private final Duration timeout;

  /** Commits wait for their turn for at most {@code timeout}. */
  public LargeCommitLimiter(Duration timeout) {
    this.timeout = timeout;
  }

  /** Whether a commit of {@code writes} is large, and must therefore wait for its turn. */
  public static boolean isLarge(WriteSet writes) {
    return writes.bytes() >= MIN_BYTES;
  }

  /**
   * Waits for the turn of a large commit, which {@link #leave} ends. Throws {@code WRITE_STALL} on
   * timeout.
   */
  public void enter() throws InterruptedException {
    if (!turn.tryAcquire(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
      throw LimitErrors.largeWriteStall(timeout.toMillis());
    }
  }

  /** Ends a turn. Called once, when the commit is logged, was not ordered, or failed. */
  public void leave() {
    turn.release();
  }
}
