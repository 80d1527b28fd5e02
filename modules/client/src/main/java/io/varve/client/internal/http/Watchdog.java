package io.varve.client.internal.http;

import io.varve.client.internal.BackgroundThreads;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Aborts the exchanges whose deadlines have passed, and runs the client's periodic work. Its thread
 * starts with an exchange, and ends when no work is left. Thread-safe.
 */
final class Watchdog {
  /** The shortest time between two runs of the periodic work. */
  static final Duration TICK = Duration.ofMillis(200);

  /**
   * The upper limit for timeouts. It is over a hundred years, but does not overflow when it is
   * added to a time.
   */
  private static final long LONGEST_TIMEOUT_NANOS = 1L << 62;

  private final Set<Exchange> running = ConcurrentHashMap.newKeySet();
  private final Predicate<Collection<Exchange>> periodicWork;

  /** The thread, or null while there is no work. Written only while this object is locked. */
  private volatile @Nullable Thread thread;

  /** The latest time at which the thread next checks all deadlines. */
  private volatile long tickNanos = System.nanoTime();

  /**
   * Creates a watchdog without a thread.
   *
   * @param periodicWork gets the running exchanges once per tick, must not block, and returns
   *     whether it needs further ticks even if no exchange is running
   */
  Watchdog(Predicate<Collection<Exchange>> periodicWork) {
    this.periodicWork = periodicWork;
  }

  /** Returns the time, by {@link System#nanoTime}, at which {@code timeout} from now has passed. */
  static long deadline(Duration timeout) {
    return System.nanoTime()
        + Math.min(TimeUnit.NANOSECONDS.convert(timeout), LONGEST_TIMEOUT_NANOS);
  }

  /** Applies the deadline of an exchange and the periodic work, until {@link #remove}. */
  void add(Exchange exchange) {
    running.add(exchange);
    if (thread == null) {
      start();
    }
    wakeFor(exchange);
  }

  void remove(Exchange exchange) {
    running.remove(exchange);
  }

  /** Ends an exchange, and closes its connection. */
  void discard(Exchange exchange) {
    exchange.request().cancel();
    running.remove(exchange);
  }

  /** Replaces the deadline of an exchange, so that it is aborted after {@code timeout} from now. */
  void setTimeout(Exchange exchange, Duration timeout) {
    exchange.setDeadline(deadline(timeout));
    wakeFor(exchange);
  }

  /** Gives an exchange a second deadline, which applies until the exchange is connected. */
  void limitConnecting(Exchange exchange, Duration timeout) {
    exchange.setConnectDeadline(deadline(timeout));
    wakeFor(exchange);
  }

  /** Aborts all running exchanges, and forgets them. */
  void abortAll() {
    running.forEach(exchange -> abort(exchange, new ClosedChannelException()));
  }

  private void abort(Exchange exchange, IOException reason) {
    exchange.abort(reason);
    running.remove(exchange);
  }

  private void wakeFor(Exchange exchange) {
    if (exchange.deadlineNanos() - tickNanos < 0) {
      LockSupport.unpark(thread);
    }
  }

  private synchronized void start() {
    if (thread == null) {
      Thread started = BackgroundThreads.create("varve-timeouts", this::run);
      thread = started;
      started.start();
    }
  }

  private void run() {
    while (true) {
      if (System.nanoTime() - tickNanos >= 0) {
        tickNanos = System.nanoTime() + TICK.toNanos();
        if (!periodicWork.test(running) && stopIfIdle()) {
          return;
        }
      }
      LockSupport.parkNanos(abortOverdue());
      boolean unused = Thread.interrupted(); // an interrupt would end every later pause
    }
  }

  /** Aborts the overdue exchanges, and returns the nanoseconds until the next deadline or tick. */
  private long abortOverdue() {
    long nowNanos = System.nanoTime();
    long sleepNanos = tickNanos - nowNanos;
    for (Exchange exchange : running) {
      long leftNanos = exchange.deadlineNanos() - nowNanos;
      if (leftNanos > 0) {
        sleepNanos = Math.min(sleepNanos, leftNanos);
      } else {
        abort(exchange, new SocketTimeoutException("The call has timed out."));
      }
    }
    return sleepNanos;
  }

  private synchronized boolean stopIfIdle() {
    thread = null; // first, so that an exchange which the next line misses starts a new thread
    if (running.isEmpty()) {
      return true;
    }
    thread = Thread.currentThread();
    return false;
  }
}
