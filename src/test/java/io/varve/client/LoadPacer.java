package io.varve.client;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Limits the writers that run beside a test. They write at full speed for a burst that the test
 * allows, and otherwise a few times a second. Without a limit, they would take the processor from
 * the servers whose start the test awaits.
 *
 * <p>A test renews the burst while it waits for writes, so that its next fault meets writers at
 * full speed. Thread-safe.
 */
public final class LoadPacer {
  private static final Duration IDLE_INTERVAL = Duration.ofMillis(250);

  private final Semaphore turns = new Semaphore(0);
  private final int burstWrites;

  /** Creates a pacer whose bursts have {@code burstWrites} writes, for all writers together. */
  public LoadPacer(int burstWrites) {
    this.burstWrites = burstWrites;
  }

  /** Allows a whole burst from now on, in place of the rest of the last burst. */
  public void renewBurst() {
    turns.release(Math.max(0, burstWrites - turns.availablePermits()));
  }

  /** Returns when the caller may write again, or is interrupted. */
  public void awaitTurn() {
    try {
      var _ = turns.tryAcquire(IDLE_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
