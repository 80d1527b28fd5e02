package io.varve.mvcc;

import io.varve.commit.CommitObserver;
import io.varve.commit.Watermarks;
import io.varve.log.LogRecord;
import io.varve.memtable.MemTables;
import io.varve.mvcc.holds.RevisionHolds;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Applies log records to a store, in order. Stores that apply the same log hold the same data. At
 * startup, a store applies the records that are not flushed. A follower also applies the records of
 * its leader. Used by one thread at a time.
 */
record CommitApplier(
    ReentrantLock commitLock,
    MemTables memTables,
    CommitObserver observer,
    RevisionHolds holds,
    Watermarks watermarks) {
  /** Applies a record and makes it visible. */
  void apply(LogRecord logged) {
    commitLock.lock();
    try {
      memTables.apply(logged);
      observer.ordered(logged);
    } finally {
      commitLock.unlock();
    }
    if (logged instanceof LogRecord.HoldChange change) {
      holds.replay(change);
    }
    watermarks.publish(logged.revision());
  }
}
