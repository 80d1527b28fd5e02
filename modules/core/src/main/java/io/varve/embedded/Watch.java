package io.varve.embedded;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.feed.FeedEvent;
import io.varve.feed.Watcher;
import io.varve.model.HistoryErrors;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.model.StoreId;
import io.varve.store.StoreManager;
import io.varve.store.StoreSession;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Follows the commits that change a range, in their order, without gaps or repeats. A commit
 * arrives once it is durable. A slow watch delays no writer, because it reads the commit log at its
 * own pace. A watch must be closed. Thread-safe.
 */
public final class Watch implements AutoCloseable {
  /** A poll waits in steps, so that another thread can close the watch. */
  private static final long STEP_NANOS = Duration.ofMillis(50).toNanos();

  private final StoreManager stores;
  private final KeyRange range;
  private final StoreId storeId;
  private final ReentrantLock lock = new ReentrantLock();

  @GuardedBy("lock")
  private final Queue<Commit> taken = new ArrayDeque<>();

  @GuardedBy("lock")
  private Watcher watcher;

  private volatile boolean isClosed;

  Watch(StoreManager stores, KeyRange range, Revision after) {
    StoreSession session = stores.current();
    this.stores = stores;
    this.range = range;
    this.storeId = session.store().storeId();
    this.watcher = session.feed().watch(range, after);
  }

  /**
   * Returns the next commit, and waits up to {@code timeout} for it. The result is empty if no
   * commit has come by then, or if this watch is closed.
   *
   * @throws io.varve.model.StoreException {@code REVISION_PRUNED} if the commit log no longer has
   *     the next commit, {@code REVISION_LOST} after a restore, and {@code SHUTTING_DOWN} once the
   *     store is closed. {@code STORE_UNAVAILABLE} means that the store is being reopened; a later
   *     call continues the watch.
   * @throws InterruptedException if the thread is interrupted; a later call continues the watch
   */
  public Optional<Commit> poll(Duration timeout) throws InterruptedException {
    long timeoutNanos = TimeUnit.NANOSECONDS.convert(timeout);
    long startNanos = System.nanoTime();
    if (!lock.tryLock(timeoutNanos, TimeUnit.NANOSECONDS)) {
      return Optional.empty();
    }
    try {
      if (!isClosed && watcher.end() != null) {
        resume(); // first, because a restore may have taken back the commits that were read ahead
      }
      while (!isClosed && taken.isEmpty()) {
        take();
        long leftNanos = timeoutNanos - (System.nanoTime() - startNanos);
        if (taken.isEmpty() && !watcher.hasMore()) {
          if (leftNanos <= 0) {
            break;
          }
          watcher.await(Duration.ofNanos(Math.min(leftNanos, STEP_NANOS)));
        }
      }
      return isClosed ? Optional.empty() : Optional.ofNullable(taken.poll());
    } finally {
      lock.unlock();
    }
  }

  @GuardedBy("lock")
  private void take() throws InterruptedException {
    if (watcher.end() != null) {
      resume();
    }
    try {
      for (FeedEvent event : watcher.take().events()) {
        Commit commit = Commit.from(event, range);
        if (!commit.changes().isEmpty() || !commit.deletedRanges().isEmpty()) {
          taken.add(commit);
        }
      }
    } catch (StoreException e) {
      if (Thread.interrupted()) { // the interrupt has ended a read of the log
        throw new InterruptedException();
      }
      throw e;
    }
  }

  /** Continues in the store that was reopened after an error. */
  @GuardedBy("lock")
  private void resume() {
    StoreSession session = stores.current();
    if (!session.store().storeId().equals(storeId)) {
      throw HistoryErrors.watchAcrossRestore();
    }
    if (session.feed().isEnded()) {
      throw StoreErrors.shuttingDown();
    }
    Watcher next = session.feed().watch(range, new Revision(watcher.position()));
    watcher.close();
    watcher = next;
  }

  /** Ends the watch, and a {@link #poll} of another thread. Idempotent. */
  @Override
  public void close() {
    isClosed = true;
    lock.lock();
    try {
      watcher.close();
      taken.clear();
    } finally {
      lock.unlock();
    }
  }
}
