package io.varve.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A candidate in a leader election, created by {@link VarveLock#elect}. It campaigns on a daemon
 * thread until it or its client is closed, and outlasts all failures. Thread-safe.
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

  /** The work of a leader. */
  @FunctionalInterface
  public interface Task {
    /**
     * Leads for one term. The thread is interrupted when the leadership is lost or the election is
     * closed. To return or throw is to resign; the candidate campaigns again a second later.
     */
    void lead(HeldLock leadership) throws Exception;
  }

  private LeaderElection(VarveLock lock, HttpTransport transport, Task task) {
    this.lock = lock;
    this.transport = transport;
    this.task = task;
  }

  static LeaderElection start(VarveLock lock, HttpTransport transport, Task task) {
    LeaderElection election = new LeaderElection(lock, transport, task);
    election.thread.start();
    return election;
  }

  /** Returns the lock while this candidate leads, without a request. */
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
    } catch (Exception | Error e) { // a candidate that silently ended would leave no leader
      if (isRunning()) {
        String message = "The candidate for " + lock.name() + " has failed, and campaigns again.";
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
   * Withdraws the candidate. Interrupts its task, and waits until that has returned and the lock is
   * released. An interrupt of the caller ends the wait.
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
