package io.varve.log.segment;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * The threads of a log. It needs its own, which are never interrupted: an interrupt closes the file
 * that a thread is writing.
 */
public final class LogThreads implements AutoCloseable {
  private final ExecutorService writing = single("varve-log");
  private final ExecutorService preparing = single("varve-log-files");

  private static ExecutorService single(String name) {
    return Executors.newSingleThreadExecutor(Thread.ofPlatform().name(name).daemon().factory());
  }

  /** Where {@link LogSettings#writer} runs. */
  public Executor writer() {
    return writing;
  }

  /** Where {@link LogSettings#preparer} runs. */
  public Executor preparer() {
    return preparing;
  }

  /** Waits for what was handed over; the log must be closed before. */
  @Override
  public void close() {
    preparing.close();
    writing.close();
  }
}
