package io.varve.commit;

/**
 * The write and sync of a record that the log has left to the committing thread. That thread cannot
 * give up on a disk that hangs, so a stand-in reports the unknown outcome for it. Thread-safe.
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

  /** Runs the stand-in unless the write has returned. It gets a thread, since it may block. */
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
