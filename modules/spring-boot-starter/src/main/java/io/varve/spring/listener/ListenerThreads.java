package io.varve.spring.listener;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.client.VarveException;
import io.varve.client.queue.QueueConsumer;
import io.varve.client.queue.QueueJob;
import io.varve.client.queue.VarveQueue;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/**
 * The threads of one listener on one queue. Each start of the listener creates a new instance.
 * Thread-safe.
 */
final class ListenerThreads {
  private static final Log LOG = LogFactory.getLog(ListenerThreads.class);
  private static final Duration RETRY_PAUSE = Duration.ofSeconds(1);

  private final VarveQueue queue;
  private final ListenerSettings settings;
  private final JobHandler handler;
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

  /**
   * Held while the consumer is being opened. This is a separate lock, because opening can take long
   * and must not block a stop.
   */
  private final ReentrantLock opening = new ReentrantLock();

  /**
   * The reason why no jobs can be taken at present, kept so that the reason is logged only once.
   * Empty while jobs can be taken.
   */
  private final AtomicReference<String> problem = new AtomicReference<>("");

  @GuardedBy("this")
  private final Set<Thread> threads = new HashSet<>();

  @GuardedBy("this")
  private final Map<Thread, QueueJob> running = new HashMap<>();

  @GuardedBy("this")
  private @Nullable QueueConsumer consumer;

  @GuardedBy("this")
  private boolean isStopped;

  ListenerThreads(VarveQueue queue, ListenerSettings settings, JobHandler handler) {
    this.queue = queue;
    this.settings = settings;
    this.handler = handler;
  }

  /** Starts the threads, which connect in the background. They keep the JVM alive. */
  synchronized void start() {
    for (int i = 1; i <= settings.concurrency(); i++) {
      Thread thread = new Thread(this::work, "varve-" + queue.name() + '-' + i);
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
      // Only a stop interrupts a thread that has no job.
    } finally {
      if (leave()) {
        ended.complete(true);
      }
    }
  }

  private void handleNext() throws InterruptedException {
    QueueJob job = take(consumer());
    if (!begin(job)) {
      job.release(Duration.ZERO);
      return;
    }
    try {
      problem.set("");
      handler.handle(job);
    } finally {
      finish();
    }
  }

  private QueueJob take(QueueConsumer open) throws InterruptedException {
    try {
      return open.take();
    } catch (IllegalStateException closed) {
      forget(open); // unless this is a stop, the next attempt opens another consumer
      throw closed;
    }
  }

  private synchronized void forget(QueueConsumer closed) {
    if (closed.equals(consumer)) {
      consumer = null;
    }
  }

  /**
   * Returns the consumer that the threads share, and opens it if necessary. An open consumer
   * recovers from outages by itself.
   */
  private QueueConsumer consumer() throws InterruptedException {
    opening.lockInterruptibly();
    try {
      QueueConsumer open = openConsumer();
      if (open == null) {
        open = queue.consumer(settings.lease(), settings.policy());
        adopt(open);
        LOG.info(
            "Taking jobs from %s; concurrency is %s."
                .formatted(queue.name(), settings.concurrency()));
      }
      return open;
    } finally {
      opening.unlock();
    }
  }

  private void report(RuntimeException failure) {
    String reason = failure instanceof VarveException call ? call.code() : failure.toString();
    if (!problem.getAndSet(reason).equals(reason)) {
      LOG.warn(
          "Cannot take jobs from %s; retrying until it works. %s".formatted(queue.name(), failure));
    }
  }

  private synchronized @Nullable QueueConsumer openConsumer() {
    return consumer;
  }

  private synchronized void adopt(QueueConsumer opened) {
    consumer = opened;
    if (isStopped) {
      opened.close();
    }
  }

  private synchronized boolean begin(QueueJob job) {
    if (!isStopped) {
      running.put(Thread.currentThread(), job);
    }
    return !isStopped;
  }

  private synchronized void finish() {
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

  boolean belongsTo(JobHandler other) {
    return handler.equals(other);
  }

  boolean hasEnded() {
    return ended.isDone();
  }

  /** Stops taking jobs. The returned future completes when the running jobs have ended. */
  synchronized CompletableFuture<Boolean> stop() {
    if (!isStopped) {
      isStopped = true;
      if (consumer != null) {
        consumer.close();
      }
      for (Thread thread : threads) {
        if (!running.containsKey(thread)) {
          thread.interrupt();
        }
      }
    }
    return ended;
  }

  /**
   * Stops taking jobs, returns the running jobs to the queue without counting an attempt, and
   * interrupts their threads.
   */
  void abort() {
    Map<Thread, QueueJob> unfinished;
    synchronized (this) {
      var unused = stop();
      unfinished = Map.copyOf(running);
    }
    unfinished.forEach(
        (thread, job) -> {
          LOG.warn(
              "Job %s of %s has not ended in time, and returns to its queue. To wait longer, raise spring.lifecycle.timeout-per-shutdown-phase."
                  .formatted(job.id(), queue.name()));
          job.release(Duration.ZERO);
          thread.interrupt();
        });
  }
}
