package io.varve.commit;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Invariant;
import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/** How far readers may see and how far commits are durable. Both only rise. Thread-safe. */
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

  /** The newest revision that readers see and no crash takes back. */
  public long settled() {
    return Math.min(visible, durable);
  }

  /**
   * Calls {@code listener} from now on whenever {@link #settled} may have risen, on a thread that
   * commits: it must return at once.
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

  /** Notes that everything up to {@code revision} is durable; a lower one changes nothing. */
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
