package io.varve.mvcc;

import io.varve.commit.CommitPipeline;
import io.varve.commit.StoreStateMachine;
import io.varve.log.CommitLog;
import io.varve.model.Revision;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Erasure;
import io.varve.model.history.PruneOrder;
import io.varve.mvcc.erasure.ErasureLedger;
import io.varve.mvcc.flush.CompactionPostponement;
import io.varve.mvcc.flush.FlushResult;
import io.varve.mvcc.flush.Flusher;
import io.varve.mvcc.flush.RunEviction;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.prune.PruneResult;
import io.varve.mvcc.prune.Pruner;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs flushes and prunes, and ensures that a flush or a step of a prune does not overlap with
 * another flush or step, with a checkpoint, or with the closing of the store. Thread-safe. Lock
 * order: prune lock, step lock, commit lock.
 */
final class MaintenanceCoordinator {
  private static final Logger logger = LoggerFactory.getLogger(MaintenanceCoordinator.class);

  /** The longest time for which a flush waits for further steps of a prune. */
  private static final long MAX_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /** Held for a whole prune, and for closing. */
  private final ReentrantLock pruneLock = new ReentrantLock();

  /** Held for a flush, a step of a prune, and closing. Fair, so that none of them starves. */
  private final ReentrantLock stepLock = new ReentrantLock(true);

  private final Flusher flusher;
  private final Pruner pruner;
  private final StoreRetention retention;
  private final StoreStateMachine state;
  private final CommitLog log;
  private final LogSyncer logSync;
  private final CommitPipeline commits;
  private final CompactionPostponement postponement;
  private volatile boolean isFlushBlocked;

  /** Until then, a prune does not yield. Guarded by {@link #stepLock}. */
  private long turnEndNanos = System.nanoTime();

  MaintenanceCoordinator(
      Flusher flusher,
      Pruner pruner,
      StoreRetention retention,
      StoreStateMachine state,
      CommitLog log,
      LogSyncer logSync,
      CommitPipeline commits,
      CompactionPostponement postponement) {
    this.flusher = flusher;
    this.pruner = pruner;
    this.retention = retention;
    this.state = state;
    this.log = log;
    this.logSync = logSync;
    this.commits = commits;
    this.postponement = postponement;
  }

  /** The revision up to which everything is in SST files. */
  long flushed() {
    return flusher.flushed();
  }

  boolean isFlushBlocked() {
    return isFlushBlocked;
  }

  FlushResult flush() {
    stepLock.lock();
    try {
      state.requireLive();
      FlushResult result = flusher.flush(logSync::awaitVisible, logSync::syncForFlush);
      commits.signalCapacity();
      postponement.afterFlush(result.bytes());
      if (result.bytes() > 0) {
        retention.measureBacklog();
      }
      return result;
    } catch (StoreException e) {
      if (e.code() == ErrorCode.STORAGE_CORRUPTED) {
        isFlushBlocked = true;
      }
      throw e;
    } finally {
      stepLock.unlock();
    }
  }

  /** Frees the heap that the memtables take: by a flush, unless {@link RunEviction} suffices. */
  FlushResult freeHeap() {
    return betweenSteps(
        () -> {
          state.requireLive();
          if (!flusher.eviction().tryEvict(logSync::awaitVisible, logSync::syncLocally)) {
            return flush();
          }
          commits.signalCapacity();
          return FlushResult.none(new Revision(flushed()));
        });
  }

  /**
   * Removes versions that are no longer needed, and old log records. A waiting flush may run
   * between two steps of the prune.
   */
  PruneResult prune(PruneRequest request) {
    state.requireLive();
    // Without a lock: the record of an order may have to wait for a flush.
    PruneOrder order = retention.order(request, flushed());
    pruneLock.lock();
    try {
      if (order != null && request.clearsLog() && log.bounds().base() < order.cutoff()) {
        sealLog();
      }
      return betweenSteps(() -> pruneInSteps(request, order));
    } finally {
      pruneLock.unlock();
    }
  }

  /**
   * Starts a new log file, because the newest file of the log is never trimmed, and a watch could
   * otherwise read pruned values from that file.
   */
  private void sealLog() {
    try {
      var _ = log.local().seal();
      var _ = flush();
    } catch (StoreException e) { // a prune must work on a full disk; it is then not complete
      logger.warn(
          "Cannot trim the newest file of the commit log, so a watch may still replay pruned"
              + " values. {}",
          e.getMessage());
    }
  }

  private PruneResult pruneInSteps(PruneRequest request, @Nullable PruneOrder order) {
    state.requireLive();
    postponement.beforePrune();
    PruneResult result =
        pruner.prune(request, retention.plan(request, order, flushed()), this::yieldToFlush);
    retention.measureBacklog();
    return result;
  }

  /**
   * Records an erasure in the ledger, and removes its versions in the same way as a prune. Returns
   * false if open snapshots or holds still protect some versions.
   */
  boolean erase(Erasure erasure, ErasureLedger ledger) {
    pruneLock.lock();
    stepLock.lock();
    try {
      state.requireLive();
      ledger.record(erasure, ledger.storage(), this::yieldToFlush);
      return pruner.erase(erasure, this::yieldToFlush);
    } finally {
      stepLock.unlock();
      pruneLock.unlock();
    }
  }

  /**
   * Lets a waiting flush run between two steps of a prune, since commits may wait for it. The prune
   * then gets as much time as the flush took. If it got only one step, however short, flushes that
   * follow each other would add work faster than the prune does it.
   */
  private void yieldToFlush() {
    long began = System.nanoTime();
    if (stepLock.hasQueuedThreads() && began - turnEndNanos >= 0) {
      stepLock.unlock();
      stepLock.lock();
      long now = System.nanoTime();
      turnEndNanos = now + Math.min(now - began, MAX_TURN_NANOS);
      state.requireLive();
    }
  }

  void allowPostponedCompaction(boolean allowed) {
    postponement.allow(allowed);
  }

  /** Runs {@code work} while no other thread flushes or runs a step of a prune. */
  <T> T betweenSteps(Supplier<T> work) {
    stepLock.lock();
    try {
      return work.get();
    } finally {
      stepLock.unlock();
    }
  }

  /** Waits until the flush and the whole prune in progress have ended, and runs {@code work}. */
  void exclusively(Runnable work) {
    pruneLock.lock();
    stepLock.lock();
    try {
      work.run();
    } finally {
      stepLock.unlock();
      pruneLock.unlock();
    }
  }
}
