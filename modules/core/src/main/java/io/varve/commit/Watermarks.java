package io.varve.commit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Invariant;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Tracks the newest revision that is visible to readers, and the newest revision that is durable.
 * Neither revision ever decreases. Thread-safe.
 */
public final class Watermarks {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition moved = lock.newCondition();

  @GuardedBy("lock")
  private int waiting;

  private volatile boolean anyoneWaiting;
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
    wakeWaiters();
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
    wakeWaiters();
  }

  private void wakeWaiters() {
    if (anyoneWaiting) {
      lock.lock();
      try {
        moved.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  /**
   * Waits until {@code revision} is visible. Returns false if it is not visible within {@code
   * limit}, or never will be.
   */
  public boolean await(long revision, Duration limit) throws InterruptedException {
    if (visible >= revision) {
      return true;
    }
    long nanos = limit.toNanos();
    lock.lock();
    try {
      waiting++;
      anyoneWaiting = true;
      try {
        while (visible < revision && !stopped && nanos > 0) {
          nanos = moved.awaitNanos(nanos);
        }
        return visible >= revision;
      } finally {
        waiting--;
        anyoneWaiting = waiting > 0;
      }
    } finally {
      lock.unlock();
    }
  }
}
