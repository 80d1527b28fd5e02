package io.varve.model;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Waits for work without checked exceptions. */
public final class Waits {
  private Waits() {}

  /** Work that may wait. */
  public interface Interruptible<T extends @Nullable Object> {
    T run() throws InterruptedException;
  }

  /** Runs {@code work}. Throws SHUTTING_DOWN if the thread is interrupted. */
  public static <T extends @Nullable Object> T interruptibly(Interruptible<T> work) {
    try {
      return work.run();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw StoreErrors.shuttingDown();
    }
  }

  /**
   * Runs {@code work} on a new thread, and waits for it even when interrupted, because an interrupt
   * of the calling thread would close the files that {@code work} uses.
   */
  public static <T> T onThread(String name, Supplier<T> work) {
    var task = CompletableFuture.supplyAsync(work, Thread.ofPlatform().name(name)::start);
    var _ = task.handle((_, _) -> true).join();
    return resultOf(task);
  }

  /** Returns the result of a task that has ended, or throws its exception. */
  public static <T> T resultOf(Future<T> task) {
    if (task.state() == Future.State.SUCCESS) {
      return task.resultNow();
    }
    switch (task.exceptionNow()) {
      case RuntimeException e -> throw e;
      case Error e -> throw e;
      case Throwable e -> throw new IllegalStateException(e);
    }
  }
}
