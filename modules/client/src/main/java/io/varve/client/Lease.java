package io.varve.client;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** A key with an expiry, which is renewed in the background until it is ended. Thread-safe. */
final class Lease {
  /*
   * The server counts the time to live from when it receives a request, and this class from before
   * it sends one. It also gives up a tenth early, for clocks of different speed and for the holder
   * to stop. So the holder learns of a loss before the key expires, unless its process is paused.
   * No attempt waits beyond that moment, and a response after it revives nothing.
   */
  static final Duration DEFAULT_DURATION = Duration.ofSeconds(15);
  static final int RENEWALS_PER_LEASE = 3;
  static final Duration EXTENSION_INTERVAL = Duration.ofHours(12);

  private static final Duration SHORTEST = Duration.ofSeconds(1);
  private static final Duration LONGEST = Duration.ofDays(365);
  private static final int MARGINS_PER_LEASE = 10;
  private static final System.Logger LOG = System.getLogger(Lease.class.getName());

  private final ConditionalCalls calls;
  private final String key;
  private final String value;
  private final Duration duration;

  /** Rewrites a second key, which must outlast the lease; null if there is none. */
  private final @Nullable VarveOperation extension;

  /** When the last confirmed write of the second key was sent. Only for the renewing thread. */
  private long extendedNanos;

  /** Wakes the renewing thread, because the lease is ended or the client closed. */
  private final CountDownLatch stop = new CountDownLatch(1);

  /** Completed by the renewing thread as it ends: with true if the lease was lost. */
  private final CompletableFuture<Boolean> lost = new CompletableFuture<>();

  /** When the last confirmed write of the key was sent. */
  @GuardedBy("this")
  private long renewedNanos;

  @GuardedBy("this")
  private boolean isOver;

  private Lease(
      ConditionalCalls calls,
      String key,
      String value,
      Duration duration,
      long sentNanos,
      @Nullable VarveOperation extension) {
    this.calls = calls;
    this.key = key;
    this.value = value;
    this.duration = duration;
    this.renewedNanos = sentNanos;
    this.extension = extension;
    this.extendedNanos = sentNanos;
  }

  /**
   * Begins to renew a key.
   *
   * @param value its value, which no other lease has
   * @param sentNanos a time before the request that set its expiry was first sent
   * @param extension an operation that a renewal also runs, once in {@link #EXTENSION_INTERVAL}
   */
  static Lease start(
      ConditionalCalls calls,
      String key,
      String value,
      Duration duration,
      long sentNanos,
      @Nullable VarveOperation extension) {
    Lease lease = new Lease(calls, key, value, duration, sentNanos, extension);
    calls.transport().onClose(lease.lost, lease.stop::countDown);
    BackgroundThreads.start("varve-lease", lease::keepAlive);
    return lease;
  }

  /** Returns the duration of a lease, if it is valid. */
  static Duration checked(Duration duration) {
    if (duration.compareTo(SHORTEST) < 0 || duration.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException("A lease must be from 1 s to 365 days: " + duration);
    }
    return duration;
  }

  Duration duration() {
    return duration;
  }

  /** Returns the condition that the key has not expired, and is still that of this lease. */
  VarveCondition isAlive() {
    return VarveCondition.value(key, VarveComparison.EQ, value);
  }

  /** Returns the operation that lets the key expire after {@code delay}. */
  VarveOperation expiry(Duration delay) {
    return VarveOperation.touch(key, delay);
  }

  boolean isHeld() {
    return leftNanos() > 0;
  }

  /** Stops renewing, and returns whether the lease was held until now. The key stays. */
  boolean end() {
    boolean wasHeld = finish();
    stop.countDown();
    return wasHeld;
  }

  private synchronized boolean finish() {
    boolean wasHeld = isHeld();
    isOver = true;
    return wasHeld;
  }

  void onLost(Runnable listener) {
    var unused =
        lost.thenAccept(
            isLost -> {
              try {
                if (isLost) {
                  listener.run();
                }
              } catch (RuntimeException e) {
                LOG.log(System.Logger.Level.WARNING, "A listener of lease " + key + " failed.", e);
              }
            });
  }

  private synchronized long leftNanos() {
    long validNanos = duration.toNanos() - duration.toNanos() / MARGINS_PER_LEASE;
    return isOver || calls.transport().isClosed()
        ? 0
        : validNanos - (calls.nanoTime() - renewedNanos);
  }

  private synchronized long nanosUntilRenewal() {
    return duration.toNanos() / RENEWALS_PER_LEASE - (calls.nanoTime() - renewedNanos);
  }

  private synchronized void renewed(long sentNanos) {
    if (isHeld()) {
      renewedNanos = sentNanos;
    }
  }

  /** Marks the lease as over, and returns whether that is a loss: it had not been ended. */
  private synchronized boolean lose() {
    boolean isLoss = !isOver;
    isOver = true;
    return isLoss;
  }

  private void keepAlive() {
    VarveException failure = null;
    try {
      long pauseNanos = nanosUntilRenewal();
      while (!stop.await(Math.min(pauseNanos, leftNanos()), NANOSECONDS) && isHeld()) {
        try {
          failure = null;
          if (!renew()) {
            break;
          }
          pauseNanos = nanosUntilRenewal();
        } catch (VarveException e) {
          failure = e;
          pauseNanos = ConditionalCalls.pauseNanos(duration, e);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      report(lose(), failure);
    }
  }

  private void report(boolean isLoss, @Nullable VarveException failure) {
    lost.complete(isLoss);
    if (isLoss && failure != null && !calls.transport().isClosed()) {
      LOG.log(System.Logger.Level.WARNING, "Lease " + key + " is lost: " + failure.getMessage());
    }
  }

  /** Makes one attempt, and returns whether the key is still that of this lease. */
  private boolean renew() {
    long sentNanos = calls.nanoTime();
    long timeoutNanos = Math.min(leftNanos(), duration.toNanos() / RENEWALS_PER_LEASE);
    VarveOperation touch = VarveOperation.touch(key, duration);
    VarveOperation due =
        sentNanos - extendedNanos < EXTENSION_INTERVAL.toNanos() ? null : extension;
    ConditionalTransaction alive = ConditionalTransaction.when(isAlive());
    ConditionalTransaction renewal = due == null ? alive.then(touch) : alive.then(touch, due);
    boolean isAlive = calls.attempt(renewal, Duration.ofNanos(timeoutNanos)).succeeded();
    if (isAlive) {
      renewed(sentNanos);
      extendedNanos = due == null ? extendedNanos : sentNanos;
    }
    return isAlive;
  }
}
