package io.varve.client.lock;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.internal.BackgroundThreads;
import io.varve.client.internal.http.HttpTransport;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A candidate in a leader election, created by {@link VarveLock#elect}. The candidate tries to
 * acquire the lock in a daemon thread, and tries again after every failure, until the candidate or
 * its client is closed. Thread-safe.
 */
public final class LeaderElection implements AutoCloseable {
  private static final Duration PAUSE_BETWEEN_TERMS = Duration.ofSeconds(1);
  private static final System.Logger LOG = System.getLogger(LeaderElection.class.getName());

  private final VarveLock lock;
  private final HttpTransport transport;
  private final Task task;
  private final Thread thread = BackgroundThreads.create("varve-election", this::campaign);

  @GuardedBy("this")
  private @Nullable HeldLock term;

  @GuardedBy("this")
  private boolean isClosed;

  /** The work that a candidate does while it is the leader. */
  @FunctionalInterface
  public interface Task {
    /**
     * Does the leader's work for one term of leadership. The calling thread is interrupted when the
     * leadership is lost or the election is closed. If this method returns or throws, the candidate
     * releases the lock, and starts to compete for the lock again one second later.
     *
     * @param leadership the lock that the leader holds, which provides the fencing token
     */
    void lead(HeldLock leadership) throws Exception;
  }

  /** Starts to compete for the lock. */
  LeaderElection(VarveLock lock, HttpTransport transport, Task task) {
    this.lock = lock;
    this.transport = transport;
    this.task = task;
    thread.start();
  }

  /**
   * Returns the held lock if this candidate is currently the leader, and otherwise an empty result.
   * This method sends no request.
   */
  public synchronized Optional<HeldLock> leadership() {
    return Optional.ofNullable(term).filter(HeldLock::isHeld);
  }

  private void campaign() {
    while (isRunning()) {
      try {
        serveTerm();
        if (isRunning()) {
          transport.runtime().sleeper().sleep(PAUSE_BETWEEN_TERMS);
        }
      } catch (InterruptedException e) {
        // The election is closed, which the loop notices.
      }
    }
  }

  private void serveTerm() {
    try (HeldLock held = lock.acquire()) {
      if (begin(held)) {
        held.onLost(() -> interrupt(held));
        task.lead(held);
      }
    } catch (InterruptedException e) {
      // The leadership is lost, or the election is closed.
    } catch (Exception | Error e) { // keep running, or there might be no leader
      if (isRunning()) {
        String message =
            "The candidate for "
                + lock.name()
                + " has failed, and will compete for the lock again.";
        LOG.log(System.Logger.Level.WARNING, message, e);
      }
    } finally {
      end();
    }
  }

  private synchronized boolean isRunning() {
    return !isClosed && !transport.isClosed();
  }

  private synchronized boolean begin(HeldLock held) {
    term = held;
    return !isClosed;
  }

  @SuppressWarnings("ReferenceEquality") // a late loss must not interrupt the next term
  private synchronized void interrupt(HeldLock lost) {
    if (term == lost) {
      thread.interrupt();
    }
  }

  private synchronized void end() {
    term = null;
    boolean unused = Thread.interrupted();
  }

  /**
   * Withdraws the candidate from the election. This method interrupts the running task, and waits
   * until the task has returned and the lock is released. If the calling thread is interrupted, the
   * method stops waiting.
   */
  @Override
  public void close() {
    synchronized (this) {
      isClosed = true;
      thread.interrupt();
    }
    if (!Thread.currentThread().equals(thread)) {
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
