package io.varve.commit;

import io.varve.model.Invariant;
import java.time.Duration;

/**
 * Tracks the newest revision that is visible to readers, and the newest revision that is durable.
 * Neither revision ever decreases. Thread-safe.
 */
public final class Watermarks {
  private final Waiters waiters = new Waiters();
  private volatile boolean stopped;
  private volatile long visible;
  private volatile long durable;

  /** Called when {@link #settled} has risen. */
  private volatile Runnable onSettled = () -> {};

  public long visible() {
    return visible;
  }

  public long durable() {
    return durable;
  }

  /** The newest revision that is both visible and durable. */
  public long settled() {
    return Math.min(visible, durable);
  }

  /**
   * Registers {@code listener}, which is called whenever {@link #settled} may have risen. The
   * listener must return at once, because it runs on a committing thread.
   */
  public void onSettled(Runnable listener) {
    onSettled = listener;
  }

  /** Lets readers see {@code revision}; one thread at a time publishes, in commit order. */
  public void publish(long revision) {
    Invariant.check(revision > visible, "the visible revision must increase", visible, revision);
    visible = revision;
    if (durable >= revision) {
      onSettled.run();
    }
    waiters.signalIfAwaited();
  }

  /**
   * Records that all commits up to {@code revision} are durable. A revision below the current
   * durable revision has no effect.
   */
  public void markDurable(long revision) {
    long before = durable;
    if (revision > before) {
      raiseDurable(revision);
      if (visible > before) {
        onSettled.run();
      }
    }
  }

  private synchronized void raiseDurable(long revision) {
    durable = Math.max(durable, revision);
  }

  /** Ends all waits: nothing more will become visible. */
  void stop() {
    stopped = true;
    waiters.signalIfAwaited();
  }

  /**
   * Waits until {@code revision} is visible. Returns false if it is not visible within {@code
   * limit}, or never will be.
   */
  public boolean await(long revision, Duration limit) throws InterruptedException {
    return visible >= revision
        || (waiters.await(() -> visible >= revision || stopped, limit) && visible >= revision);
  }
}
