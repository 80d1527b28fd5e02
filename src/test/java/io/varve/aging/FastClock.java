package io.varve.aging;

import io.varve.clock.StoreClock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;

/** The time of all servers of a test: the real time, plus what the test has skipped. */
final class FastClock {
  private final AtomicLong skippedNanos = new AtomicLong();

  /** Both clocks of the store skip together, so that it sees no step of the system clock. */
  StoreClock newStoreClock() {
    return new StoreClock(
        () -> Instant.now().plusNanos(skippedNanos.get()),
        () -> System.nanoTime() + skippedNanos.get());
  }

  void skip(Duration time) {
    skippedNanos.addAndGet(time.toNanos());
  }
}
