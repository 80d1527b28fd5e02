package io.varve.storage.rocksdb;

import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Admits calls until it is closed; {@link #close} waits until the last call has left. A native call
 * on a closed database crashes the process, so all native calls run inside the barrier.
 */
final class CloseBarrier {
  /*
   * Entries are counted in stripes, one cache line or more apart, so that readers on different
   * processors do not contend. A caller first counts itself in and then reads the closing flag;
   * close() first sets the flag and then reads the counts. Both are sequentially consistent, so of
   * the two at least one sees the other: either the caller finds the flag set, counts itself out
   * and is refused, or close() finds it counted and waits. So a stripe that is seen at zero after
   * the flag was set has no callers inside and never will again; it does not matter that stripes
   * reach zero at different moments. For the same reason a leaving caller reads the flag after
   * counting itself out. It wakes close() under the lock, so no wake-up is lost.
   *
   * An entry may be left by a thread other than the one that entered, since it carries its stripe.
   */
  private static final int LONGS_PER_STRIPE = 16;
  private static final int MAX_STRIPES = 64;

  private final int stripeMask;
  private final AtomicLongArray inside;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition left = lock.newCondition();
  private volatile boolean closing;

  CloseBarrier() {
    this(Runtime.getRuntime().availableProcessors());
  }

  CloseBarrier(int processors) {
    int stripes = Math.min(MAX_STRIPES, Integer.highestOneBit(Math.max(1, processors)) * 2);
    this.stripeMask = stripes - 1;
    this.inside = new AtomicLongArray((stripes + 1) * LONGS_PER_STRIPE);
  }

  /** Enters the barrier; throws {@code STORE_UNAVAILABLE} once {@link #close} has begun. */
  int enter() {
    if (closing) { // only an early exit, to spare close() needless wake-ups
      throw refused();
    }
    int entry = ((int) Thread.currentThread().threadId() & stripeMask) + 1;
    inside.getAndIncrement(entry * LONGS_PER_STRIPE);
    if (closing) {
      exit(entry);
      throw refused();
    }
    return entry;
  }

  private static StoreException refused() {
    return StoreErrors.unavailable("The store is closed.");
  }

  /** Leaves the barrier; {@code entry} is the result of {@link #enter}, to be used only once. */
  void exit(int entry) {
    inside.getAndDecrement(entry * LONGS_PER_STRIPE);
    if (closing) {
      lock.lock();
      try {
        left.signalAll();
      } finally {
        lock.unlock();
      }
    }
  }

  /** Refuses new callers and waits, without a time limit, until the last caller has left. */
  void close() {
    closing = true;
    lock.lock();
    try {
      for (int entry = 1; entry <= stripeMask + 1; entry++) {
        while (inside.get(entry * LONGS_PER_STRIPE) != 0) {
          left.awaitUninterruptibly();
        }
      }
    } finally {
      lock.unlock();
    }
  }
}
