package io.varve.backpressure;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongConsumer;

/**
 * Limits the bytes that all writers together write in a second. The waiting writers share that rate
 * equally, as in processor sharing, so a small write waits only briefly beside large writes.
 * Thread-safe.
 */
final class WriteThrottle {
  /** The rate at which no write waits. */
  static final long UNLIMITED = Long.MAX_VALUE;

  /** Far below the timeouts of the clients. Very large writes can therefore exceed the rate. */
  private static final long MAX_WAIT_NANOS = Duration.ofSeconds(2).toNanos();

  private static final double NANOS_PER_SECOND = 1e9;

  private final LongConsumer waitNanos;
  private final AtomicInteger waitingWriters = new AtomicInteger();
  private volatile long bytesPerSecond = UNLIMITED;

  /** Creates an unlimited throttle; {@code waitNanos} blocks its caller for the given time. */
  WriteThrottle(LongConsumer waitNanos) {
    this.waitNanos = waitNanos;
  }

  void setBytesPerSecond(long rate) {
    bytesPerSecond = rate;
  }

  boolean isLimited() {
    return bytesPerSecond != UNLIMITED;
  }

  /** Waits for as long as a write of this size takes at the caller's share of the rate. */
  void acquire(long bytes) {
    long rate = bytesPerSecond;
    if (rate == UNLIMITED) {
      return;
    }
    double share = (double) rate / waitingWriters.incrementAndGet();
    try {
      waitNanos.accept(Math.min(MAX_WAIT_NANOS, Math.round(NANOS_PER_SECOND * bytes / share)));
    } finally {
      waitingWriters.decrementAndGet();
    }
  }
}
