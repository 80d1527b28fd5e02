package io.varve.commit;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/** Lets threads wait until a condition holds, which other threads signal. Thread-safe. */
final class Waiters {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final AtomicInteger waiting = new AtomicInteger();

  /** Waits until {@code condition} holds. Returns false if it does not within {@code limit}. */
  boolean await(BooleanSupplier condition, Duration limit) throws InterruptedException {
    if (condition.getAsBoolean()) {
      return true;
    }
    long nanos = limit.toNanos();
    lock.lock();
    try {
      waiting.incrementAndGet();
      while (!condition.getAsBoolean()) {
        if (nanos <= 0) {
          return false;
        }
        nanos = changed.awaitNanos(nanos);
      }
      return true;
    } finally {
      waiting.decrementAndGet();
      lock.unlock();
    }
  }

  /** Makes the waiting threads test their conditions again. */
  void signal() {
    lock.lock();
    try {
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Signals a change of a volatile field, and takes no lock while no thread waits. */
  void signalIfAwaited() {
    if (waiting.get() > 0) {
      signal();
    }
  }
}
