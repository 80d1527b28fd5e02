package io.varve.etcd.server;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Wakes the one thread that serves a call. A signal that nobody waits for is kept. Thread-safe. */
final class Signal {
  private volatile boolean isRaised;
  private volatile @Nullable Thread waiting;

  void raise() {
    if (!isRaised) {
      isRaised = true;
      LockSupport.unpark(waiting);
    }
  }

  /** Waits at most so long. The caller looks at all that may have changed afterwards. */
  void await(long nanos) {
    waiting = Thread.currentThread();
    if (!isRaised) {
      LockSupport.parkNanos(this, nanos);
    }
    waiting = null;
    isRaised = false;
  }
}
