package io.varve.commit;

/**
 * The write and sync of a record, which the log has left to the committing thread. If the disk
 * hangs, the committing thread is blocked and cannot time out. A task on another thread, the
 * <em>stand-in</em>, then reports to the client that the outcome is unknown. Thread-safe.
 */
final class DeferredWrite {
  private final Runnable write;
  private final Runnable standIn;

  /** Cleared when the write has returned or the stand-in has begun. */
  private volatile boolean needsStandIn = true;

  DeferredWrite(Runnable write, Runnable standIn) {
    this.write = write;
    this.standIn = standIn;
  }

  /** Writes and syncs. When this returns, the stand-in has finished or will never run. */
  void run() {
    try {
      write.run();
    } finally {
      dismissStandIn();
    }
  }

  private synchronized void dismissStandIn() {
    needsStandIn = false;
  }

  /**
   * Runs the stand-in unless the write has returned. The stand-in runs on a separate thread,
   * because it may block.
   */
  void giveUp() {
    if (needsStandIn) {
      Thread.ofPlatform().name("varve-stand-in").daemon().start(this::runStandIn);
    }
  }

  private synchronized void runStandIn() {
    if (needsStandIn) {
      needsStandIn = false;
      standIn.run();
    }
  }
}
