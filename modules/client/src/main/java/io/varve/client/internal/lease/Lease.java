package io.varve.client.internal.lease;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.VarveException;
import io.varve.client.internal.BackgroundThreads;
import io.varve.client.internal.json.JsonBody;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/** The lease on a lock or a job, which is renewed in the background until it ends. Thread-safe. */
public final class Lease {
  /*
  The server starts a lease when it receives a request, whereas this class starts counting before it
  sends the request. This class also gives the lease up when a tenth of the time is left, to allow
  for clock drift and to give the holder time to stop. The holder therefore learns of a loss before
  the lease expires, unless the holder's process is paused. A response that arrives later does not
  revive the lease.
  */
  public static final Duration DEFAULT_DURATION = Duration.ofSeconds(15);
  static final int RENEWALS_PER_LEASE = 3;

  private static final Duration SHORTEST = Duration.ofSeconds(1);
  private static final Duration LONGEST = Duration.ofDays(365);
  private static final int MARGINS_PER_LEASE = 10;
  private static final System.Logger LOG = System.getLogger(Lease.class.getName());

  private final CoordinationCalls calls;
  private final String name;
  private final Duration duration;
  private final String renewalPath;
  private final JsonBody identity;

  /** Completes when the lease is over. The result is true if the lease was lost. */
  private final CompletableFuture<Boolean> lost = new CompletableFuture<>();

  /** A time no later than the last start of the lease on the server. */
  @GuardedBy("this")
  private long renewedNanos;

  @GuardedBy("this")
  private boolean isOver;

  @GuardedBy("this")
  private List<Future<?>> timers = List.of();

  private volatile @Nullable VarveException lastFailure;
  private volatile boolean isEnding;

  /** Starts to renew a lease, with requests that have {@code identity} as their body. */
  public Lease(
      CoordinationCalls calls,
      String name,
      Duration duration,
      long startNanos,
      String renewalPath,
      JsonBody identity) {
    this.calls = calls;
    this.name = name;
    this.duration = duration;
    this.renewedNanos = startNanos;
    this.renewalPath = renewalPath;
    this.identity = identity;
    calls.transport().onClose(lost, this::lose);
    renewed(startNanos);
  }

  /**
   * Returns {@code duration} if it is valid for a lease, and throws {@link
   * IllegalArgumentException} otherwise.
   */
  public static Duration checked(Duration duration) {
    if (duration.compareTo(SHORTEST) < 0 || duration.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException("A lease must be between 1 s and 365 days: " + duration);
    }
    return duration;
  }

  public Duration duration() {
    return duration;
  }

  public boolean isHeld() {
    return leftNanos() > 0;
  }

  /** Stops renewing, and returns whether the lease was still held. Sends no request. */
  @CanIgnoreReturnValue
  public synchronized boolean end() {
    boolean wasHeld = isHeld();
    if (finish()) {
      lost.complete(false);
    }
    return wasHeld;
  }

  /**
   * Keeps renewing, but a renewal that is refused from now on is no loss, because the holder is
   * about to end the lease.
   */
  public void expectEnd() {
    isEnding = true;
  }

  public void onLost(Runnable listener) {
    var unused =
        lost.thenAccept(
            isLost -> {
              try {
                if (isLost) {
                  listener.run();
                }
              } catch (RuntimeException e) {
                LOG.log(
                    System.Logger.Level.WARNING,
                    "A listener of the lease on " + name + " failed.",
                    e);
              }
            });
  }

  /** Returns false if the lease was over already. */
  private synchronized boolean finish() {
    boolean isFirst = !isOver;
    isOver = true;
    timers.forEach(timer -> timer.cancel(false));
    return isFirst;
  }

  private synchronized long leftNanos() {
    long validNanos = duration.toNanos() - duration.toNanos() / MARGINS_PER_LEASE;
    return isOver || calls.transport().isClosed()
        ? 0
        : validNanos - (calls.nanoTime() - renewedNanos);
  }

  private synchronized void renewed(long sentNanos) {
    if (isHeld()) {
      renewedNanos = sentNanos;
      lastFailure = null;
    }
    schedule(duration.toNanos() / RENEWALS_PER_LEASE - (calls.nanoTime() - renewedNanos));
  }

  /** Schedules the next attempt, and the loss in case that no attempt succeeds in time. */
  private synchronized void schedule(long pauseNanos) {
    if (isHeld()) {
      LeaseThreads threads = calls.leaseThreads();
      timers.forEach(timer -> timer.cancel(false));
      timers =
          List.of(
              threads.sendAfter(pauseNanos, this::renew),
              threads.runAfter(leftNanos(), this::lose));
    } else {
      lose();
    }
  }

  private void renew() {
    long sentNanos = calls.nanoTime();
    long timeoutNanos = Math.min(leftNanos(), duration.toNanos() / RENEWALS_PER_LEASE);
    try {
      if (timeoutNanos > 0
          && calls.attempt(renewalPath, identity, Duration.ofNanos(timeoutNanos))) {
        renewed(sentNanos);
      } else if (isEnding) {
        end();
      } else {
        lose();
      }
    } catch (VarveException e) {
      lastFailure = e;
      schedule(CoordinationCalls.pauseNanos(duration, e));
    }
  }

  /** Runs the listeners on a thread of their own, so that a slow listener delays no other lease. */
  private void lose() {
    if (finish()) {
      BackgroundThreads.start("varve-lease-lost", this::reportLoss);
    }
  }

  private void reportLoss() {
    lost.complete(true);
    VarveException failure = lastFailure;
    if (failure != null && !calls.transport().isClosed()) {
      LOG.log(
          System.Logger.Level.WARNING,
          "The lease on " + name + " is lost: " + failure.getMessage());
    }
  }
}
