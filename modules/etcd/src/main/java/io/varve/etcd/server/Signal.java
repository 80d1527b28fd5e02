package io.varve.etcd.server;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * Wakes the thread that serves a call. If the thread is not waiting, the signal is kept for its
 * next wait. Thread-safe.
 */
final class Signal {
  private volatile boolean isRaised;
  private volatile @Nullable Thread waiting;

  void raise() {
    if (!isRaised) {
      isRaised = true;
      LockSupport.unpark(waiting);
    }
  }

  /**
   * Waits up to {@code nanos}. Afterwards, the caller must check everything that may have changed.
   */
  void await(long nanos) {
    waiting = Thread.currentThread();
    if (!isRaised) {
      LockSupport.parkNanos(this, nanos);
    }
    waiting = null;
    isRaised = false;
  }
}
