package io.varve.client;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/** A key with an expiry, which a background thread renews until the lease is ended. Thread-safe. */
final class Lease {
  /*
   * The server starts the time to live when it receives a request, whereas this class starts
   * counting before it sends the request. This class also gives the lease up when a tenth of the
   * time is left, to allow for clock drift and to give the holder time to stop. The holder
   * therefore learns of a loss before the key expires, unless the holder's process is paused. No
   * renewal attempt waits beyond that moment, and a response that arrives later does not revive the
   * lease.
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

  /**
   * An operation that renews the time to live of a second key by writing that key again, or null if
   * the lease has only its own key. The second key is the holder key of a lock, and must expire
   * later than the lease. The operation is added to one renewal in every {@link
   * #EXTENSION_INTERVAL}.
   */
  private final @Nullable VarveOperation extension;

  /**
   * The time at which the last confirmed write of the second key was sent. Only the renewing thread
   * uses this field.
   */
  private long extendedNanos;

  /** Wakes the renewing thread when the lease is ended or the client is closed. */
  private final CountDownLatch stop = new CountDownLatch(1);

  /**
   * The renewing thread completes this future when the thread ends. The result is true if the lease
   * was lost.
   */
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
   * Starts to renew a key.
   *
   * @param value the value of the key, which must be unique to this lease
   * @param sentNanos a time no later than the first attempt at the request that set the key's
   *     expiry
   * @param extension an operation that is added to one renewal in every {@link #EXTENSION_INTERVAL}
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

  /**
   * Returns {@code duration} if it is valid for a lease, and throws {@link
   * IllegalArgumentException} otherwise.
   */
  static Duration checked(Duration duration) {
    if (duration.compareTo(SHORTEST) < 0 || duration.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException("A lease must be between 1 s and 365 days: " + duration);
    }
    return duration;
  }

  Duration duration() {
    return duration;
  }

  /** Returns the condition that the key has not expired and still belongs to this lease. */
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

  /** Stops renewing, and returns whether the lease was still held. The key is not deleted. */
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

  /**
   * Marks the lease as over. Returns true if the lease was lost, which means that the holder had
   * not ended it.
   */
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

  /**
   * Makes one attempt to renew the lease, and returns whether the key still belongs to this lease.
   */
  private boolean renew() {
    long sentNanos = calls.nanoTime();
    long timeoutNanos = Math.min(leftNanos(), duration.toNanos() / RENEWALS_PER_LEASE);
    VarveOperation touch = VarveOperation.touch(key, duration);
    VarveOperation due =
        sentNanos - extendedNanos < EXTENSION_INTERVAL.toNanos() ? null : extension;
    ConditionalTransaction alive = ConditionalTransaction.when(isAlive());
    ConditionalTransaction renewal = due == null ? alive.then(touch) : alive.then(touch, due);
    boolean isAlive = calls.renew(renewal, Duration.ofNanos(timeoutNanos)).succeeded();
    if (isAlive) {
      renewed(sentNanos);
      extendedNanos = due == null ? extendedNanos : sentNanos;
    }
    return isAlive;
  }
}
