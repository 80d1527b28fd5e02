package io.varve.log.segment;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The threads of a log. A log needs its own threads, which are never interrupted, because an
 * interrupt closes the file that a thread is writing.
 */
public final class LogThreads implements AutoCloseable {
  private final ExecutorService writing = single("varve-log");
  private final ExecutorService preparing = single("varve-log-files");

  private static ExecutorService single(String name) {
    return Executors.newSingleThreadExecutor(Thread.ofPlatform().name(name).daemon().factory());
  }

  /** The executor for {@link LogSettings#writer}. */
  public Executor writer() {
    return writing;
  }

  /** The executor for {@link LogSettings#preparer}. */
  public Executor preparer() {
    return preparing;
  }

  /** Waits for the submitted tasks to finish. The log must be closed first. */
  @Override
  public void close() {
    preparing.close();
    writing.close();
  }
}
