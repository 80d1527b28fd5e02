package io.varve.web.limits;

import io.varve.model.LimitErrors;
import io.varve.model.StoreErrors;
import io.varve.model.capacity.CallerQuota;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A pool of platform threads with a bounded queue, which runs tasks in the order in which they
 * came. The calling thread waits until its task is done; a virtual thread parks and leaves its
 * processor to others. Thread-safe.
 *
 * <p>A task must never read from a client or write to one: it takes bytes and returns bytes.
 */
public final class WorkPool implements AutoCloseable {
  private static final long IDLE_SECONDS = 60;

  private final String kind;
  private final int threads;

  /** The running and waiting tasks, excluding later steps of work that has already begun. */
  private final CallerQuota admitted;

  private final ThreadPoolExecutor executor;
  private final Ewma mean = new Ewma();

  /** Creates a pool. Its threads and messages are named after {@code kind}, which is a plural. */
  public WorkPool(String kind, int threads, int maxWaiting) {
    this.kind = kind;
    this.threads = threads;
    this.admitted = new CallerQuota((long) threads + maxWaiting);
    this.executor =
        new ThreadPoolExecutor(
            threads,
            threads,
            IDLE_SECONDS,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> new Worker(task, "varve-" + kind.replace(' ', '-')));
    executor.allowCoreThreadTimeOut(true);
  }

  /** A thread of a pool. */
  private static final class Worker extends Thread {
    Worker(Runnable task, String name) {
      super(task, name);
      setDaemon(true);
    }
  }

  /** Whether the calling thread belongs to a pool. */
  static boolean isInPool() {
    return Thread.currentThread() instanceof Worker;
  }

  /**
   * Runs {@code call} on a thread of the pool, and returns its result or throws its exception. If
   * the calling thread belongs to a pool, the call runs directly, because a task must not wait for
   * another task. Throws {@code TOO_MANY_REQUESTS} if the queue or the caller's share of the queue
   * is full.
   */
  public <T extends @Nullable Object, E extends Exception> T run(Bulkhead.Call<T, E> call)
      throws E {
    if (isInPool()) {
      return call.run();
    }
    String callerId = CallerScope.current().callerId();
    if (!admitted.tryAdd(callerId)) {
      throw LimitErrors.tooManyRequests(
          "The service runs %s %s at a time, and its queue is full. Try later."
              .formatted(threads, kind),
          threads,
          mean.retryMs(waiting(), threads));
    }
    try {
      return runNext(call);
    } finally {
      admitted.remove(callerId);
    }
  }

  /**
   * Runs a call like {@link #run}, but never refuses it. Use this for work that has begun, such as
   * the next step of a stream or the response to a committed write. The limits on new work also
   * limit how many such calls wait.
   */
  <T extends @Nullable Object, E extends Exception> T runNext(Bulkhead.Call<T, E> call) throws E {
    if (isInPool()) {
      return call.run();
    }
    CallerScope.current().beforeStep().run();
    FutureTask<T> task = new FutureTask<>(() -> timed(call));
    try {
      executor.execute(task);
    } catch (RejectedExecutionException _) {
      throw StoreErrors.shuttingDown();
    }
    return this.<T, E>await(task);
  }

  private <T extends @Nullable Object, E extends Exception> T timed(Bulkhead.Call<T, E> call)
      throws E {
    long started = System.nanoTime();
    try {
      return call.run();
    } finally {
      mean.record(System.nanoTime() - started);
    }
  }

  /**
   * Waits for a task and returns its result. A task that has begun is awaited even after an
   * interrupt, because the task uses objects of the waiting request.
   */
  @SuppressWarnings("unchecked") // a call throws only E or unchecked exceptions
  private <T extends @Nullable Object, E extends Exception> T await(FutureTask<T> task) throws E {
    boolean interrupted = false;
    try {
      while (true) {
        try {
          return task.get();
        } catch (InterruptedException _) {
          interrupted = true;
          if (executor.remove(task)) {
            throw StoreErrors.shuttingDown();
          }
        }
      }
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw (E) Objects.requireNonNull(e.getCause());
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** Tasks that run now. */
  int running() {
    return executor.getActiveCount();
  }

  /** Tasks that wait for a thread. */
  int waiting() {
    return executor.getQueue().size();
  }

  /** Stops accepting tasks. Tasks that are already waiting still run. */
  @Override
  public void close() {
    executor.shutdown();
  }
}
