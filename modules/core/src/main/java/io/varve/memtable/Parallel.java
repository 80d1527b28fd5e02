package io.varve.memtable;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs two tasks at the same time. */
final class Parallel {
  private static final Executor THREAD =
      Thread.ofPlatform().name("varve-flush-second").daemon()::start;

  private Parallel() {}

  /**
   * Runs {@code here} on this thread and {@code there} on another thread. Always waits until both
   * tasks have ended. Throws the exception of {@code here}, or else the exception of {@code there}.
   */
  static void run(Runnable here, Runnable there) {
    CompletableFuture<Void> other = CompletableFuture.runAsync(there, THREAD);
    try {
      here.run();
    } finally {
      var _ = other.handle((_, _) -> true).join();
    }
    if (other.isCompletedExceptionally()) {
      switch (other.exceptionNow()) {
        case RuntimeException e -> throw e;
        case Error e -> throw e;
        case Throwable e -> throw new IllegalStateException(e);
      }
    }
  }
}
