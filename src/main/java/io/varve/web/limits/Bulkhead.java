package io.varve.web.limits;

import io.varve.model.LimitErrors;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many calls of a kind run at a time, and how many more wait for a while. Thread-safe.
 *
 * <p>A refused call is told when to retry: after the time that the waiting calls will take, by the
 * mean duration of recent calls.
 */
public final class Bulkhead {
  private final String kind;
  private final int maxRunning;
  private final int maxWaiting;
  private final long maxWaitNanos;
  private final LongSupplier nanoTime;
  private final Semaphore permits;
  private final AtomicInteger waiting = new AtomicInteger();
  private final Ewma mean = new Ewma();

  /** Creates a limit; messages name {@code kind}, which is a plural. */
  Bulkhead(String kind, int maxRunning, int maxWaiting, Duration maxWait, LongSupplier nanoTime) {
    this.kind = kind;
    this.maxRunning = maxRunning;
    this.maxWaiting = maxWaiting;
    this.maxWaitNanos = maxWait.toNanos();
    this.nanoTime = nanoTime;
    this.permits = new Semaphore(maxRunning);
  }

  /**
   * A call that may throw.
   *
   * @param <T> what it returns
   * @param <E> what it throws
   */
  public interface Call<T extends @Nullable Object, E extends Exception> {
    T run() throws E;
  }

  /** Runs {@code call} once it has a permit. Throws {@code TOO_MANY_REQUESTS}. */
  <T extends @Nullable Object, E extends Exception> T run(Call<T, E> call) throws E {
    if (!permits.tryAcquire()) {
      awaitPermit();
    }
    return runWithPermit(call);
  }

  /** Runs {@code call} for work that was admitted before, however long it waits for a permit. */
  <T extends @Nullable Object, E extends Exception> T runAdmitted(Call<T, E> call) throws E {
    try {
      permits.acquire();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    }
    return runWithPermit(call);
  }

  private <T extends @Nullable Object, E extends Exception> T runWithPermit(Call<T, E> call)
      throws E {
    long started = nanoTime.getAsLong();
    try {
      return call.run();
    } finally {
      permits.release();
      mean.record(nanoTime.getAsLong() - started);
    }
  }

  private void awaitPermit() {
    int queued = waiting.incrementAndGet();
    try {
      if (queued > maxWaiting || !permits.tryAcquire(maxWaitNanos, TimeUnit.NANOSECONDS)) {
        throw rejection(queued);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    } finally {
      waiting.decrementAndGet();
    }
  }

  private StoreException rejection(int queued) {
    return LimitErrors.tooManyRequests(
        "The service runs " + maxRunning + " " + kind + " at a time. Try again later.",
        maxRunning,
        mean.retryMs(queued, maxRunning));
  }

  /** Calls that may run at a time. */
  int maxRunning() {
    return maxRunning;
  }

  /** Calls that run now. */
  int running() {
    return maxRunning - permits.availablePermits();
  }

  /** Calls that wait now. */
  int waiting() {
    return waiting.get();
  }
}
