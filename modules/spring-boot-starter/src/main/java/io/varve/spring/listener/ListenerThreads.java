package io.varve.spring.listener;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.VarveException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;

/**
 * The threads of one listener, which repeat its work through all failures. Each start of the
 * listener creates a new instance. Thread-safe.
 */
abstract class ListenerThreads {
  static final Log LOG = LogFactory.getLog(ListenerThreads.class);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private final String name;
  private final int concurrency;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /**
   * The reason why the listener cannot work at present, kept so that the reason is logged only
   * once. Empty while it works.
   */
  private final AtomicReference<String> problem = new AtomicReference<>("");

  @GuardedBy("this")
  private final Set<Thread> threads = new HashSet<>();

  /** The threads that run the listener's method, each with what gives its work up. */
  @GuardedBy("this")
  private final Map<Thread, Runnable> running = new HashMap<>();

  @GuardedBy("this")
  private boolean isStopped;

  ListenerThreads(String name, int concurrency) {
    this.name = name;
    this.concurrency = concurrency;
  }

  /** Waits for work, and does it between {@link #begin} and {@link #finish}. */
  abstract void handleNext() throws InterruptedException;

  /** Logs a failure of {@link #handleNext} that differs from the previous one. */
  abstract void warn(RuntimeException failure);

  /** Called once when the listener stops, with the lock of this object. */
  void onStop() {}

  /** Starts the threads, which connect in the background. They keep the JVM alive. */
  synchronized void start() {
    for (int i = 1; i <= concurrency; i++) {
      Thread thread = new Thread(this::work, "varve-" + name + '-' + i);
      thread.setDaemon(false);
      threads.add(thread);
      thread.start();
    }
  }

  private void work() {
    try {
      while (!isStopped()) {
        try {
          handleNext();
        } catch (RuntimeException e) {
          if (!isStopped()) {
            report(e);
            Thread.sleep(RETRY_PAUSE.toMillis());
          }
        }
      }
    } catch (InterruptedException e) {
      // Only a stop interrupts a thread that has no work.
    } finally {
      if (leave()) {
        ended.complete(true);
      }
    }
  }

  private void report(RuntimeException failure) {
    String reason = failure instanceof VarveException call ? call.code() : failure.toString();
    if (!problem.getAndSet(reason).equals(reason)) {
      warn(failure);
    }
  }

  final void noteRecovery() {
    problem.set("");
  }

  /**
   * Keeps a stop from interrupting this thread. Returns false if the listener has stopped already.
   *
   * @param giveUp runs if the work has not ended in time
   */
  final synchronized boolean begin(Runnable giveUp) {
    if (!isStopped) {
      running.put(Thread.currentThread(), giveUp);
    }
    return !isStopped;
  }

  final synchronized void finish() {
    running.remove(Thread.currentThread());
  }

  /** Returns whether this was the last thread. */
  private synchronized boolean leave() {
    threads.remove(Thread.currentThread());
    return threads.isEmpty();
  }

  synchronized boolean isStopped() {
    return isStopped;
  }

  boolean hasEnded() {
    return ended.isDone();
  }

  /** Stops taking work. The returned future completes when the running work has ended. */
  synchronized CompletableFuture<Boolean> stop() {
    if (!isStopped) {
      isStopped = true;
      onStop();
      for (Thread thread : threads) {
        if (!running.containsKey(thread)) {
          thread.interrupt();
        }
      }
    }
    return ended;
  }

  /** Stops taking work, gives the running work up, and interrupts its threads. */
  void abort() {
    Map<Thread, Runnable> unfinished;
    synchronized (this) {
      var unused = stop();
      unfinished = Map.copyOf(running);
    }
    unfinished.forEach(
        (thread, giveUp) -> {
          giveUp.run();
          thread.interrupt();
        });
  }
}
