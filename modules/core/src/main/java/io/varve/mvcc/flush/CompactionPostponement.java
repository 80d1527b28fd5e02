package io.varve.mvcc.flush;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.storage.StorageService;

/**
 * Postpones the compaction of level 0 while flushes are large. Because each compaction rewrites the
 * level below, a busy store saves work if more flushes share one compaction. For a quiet store,
 * postponing would only slow down reads, because a seek searches every file at level 0.
 * Thread-safe.
 */
public final class CompactionPostponement {
  /** Bytes of keys and values from which a flush is large. */
  static final long LARGE_FLUSH_BYTES = 8 << 20;

  private final StorageService storage;

  @GuardedBy("this")
  private boolean isPostponed;

  /** Whether there was a large flush since the last prune. */
  @GuardedBy("this")
  private boolean isBusy;

  /** Read without the lock, which a flush may hold for as long as the disk hangs. */
  private volatile boolean isAllowed = true;

  public CompactionPostponement(StorageService storage) {
    this.storage = storage;
  }

  public synchronized void afterFlush(long bytes) {
    if (bytes >= LARGE_FLUSH_BYTES) {
      isBusy = true;
      set(isAllowed);
    }
  }

  /**
   * Called before each prune. Prunes serve as the timer of this class, because they run even when
   * nothing is written.
   */
  public synchronized void beforePrune() {
    if (!isBusy) {
      set(false);
    }
    isBusy = false;
  }

  /**
   * Allows or forbids postponing. Forbidding it also ends a postponement in progress. Called by one
   * thread at a time.
   */
  public void allow(boolean allowed) {
    if (allowed != isAllowed) {
      isAllowed = allowed;
      synchronized (this) {
        set(isPostponed && allowed);
      }
    }
  }

  @GuardedBy("this")
  private void set(boolean postpone) {
    if (postpone != isPostponed) {
      storage.postponeCompaction(postpone);
      isPostponed = postpone;
    }
  }
}
