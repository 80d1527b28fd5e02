package io.varve.commit;

import java.time.Duration;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/** Makes writers wait until there is capacity for their data. Thread-safe. */
final class WriteStall {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition freed = lock.newCondition();

  /** Waits until there is capacity. Returns false if there is none within {@code limit}. */
  boolean await(BooleanSupplier hasCapacity, Duration limit) throws InterruptedException {
    if (hasCapacity.getAsBoolean()) {
      return true;
    }
    long nanos = limit.toNanos();
    lock.lock();
    try {
      while (!hasCapacity.getAsBoolean()) {
        if (nanos <= 0) {
          return false;
        }
        nanos = freed.awaitNanos(nanos);
      }
      return true;
    } finally {
      lock.unlock();
    }
  }

  /** To be called when there may be more capacity. */
  void freed() {
    lock.lock();
    try {
      freed.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
