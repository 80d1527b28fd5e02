package io.varve.txn;

import io.varve.mvcc.MvccStore;
import io.varve.mvcc.read.Snapshot;
import io.varve.txn.conflict.HotKeys;
import io.varve.txn.coordination.Coordinator;
import io.varve.txn.event.TransactionEnd;
import io.varve.txn.event.TransactionListener;
import io.varve.txn.options.TransactionLimits;
import java.util.function.LongSupplier;

/** The parts of a store's transaction manager that each of its transactions calls. */
record TransactionHost(
    TransactionLimits limits,
    LongSupplier nanoTime,
    MvccStore store,
    Committer committer,
    Coordinator coordinator,
    HotKeys hotKeys,
    TransactionHeap heap,
    TransactionListener listener) {

  /**
   * Opens the state at {@code point}. If that state is pruned, the error is thrown by each read of
   * a pruned range, and not by this method.
   */
  Snapshot open(ReadPoint point) {
    return switch (point) {
      case ReadPoint.Latest _ -> committer.readClock().snapshotNow(store::snapshot);
      case ReadPoint.Stored _ -> store.snapshot();
      case ReadPoint.AtRevision at ->
          store.snapshotEvenIfPruned(at.revision()).asOf(at.readTimeMs());
      case ReadPoint.AtTag tag ->
          store.snapshotEvenIfPruned(store.tags().find(tag.name(), tag.range()).revision());
      case ReadPoint.AtTime at ->
          store.snapshotEvenIfPruned(at.time()).asOf(at.time().toEpochMilli());
    };
  }

  /** Opens the present state after all ordered commits; see {@link MvccStore#snapshotOfOrdered}. */
  Snapshot openOrdered() {
    return committer.readClock().snapshotNow(store::snapshotOfOrdered);
  }

  /** Reports that a transaction begins, and returns whether to time its commit. */
  boolean noteBegun() {
    try {
      return listener.begun();
    } catch (RuntimeException e) {
      report(e);
      return false;
    }
  }

  void noteEnded(TransactionEnd end) {
    if (!end.conflicts().isEmpty()) {
      hotKeys.note(end.conflicts());
    }
    try {
      listener.ended(end);
    } catch (RuntimeException e) {
      report(e);
    }
  }

  /** A failure of the listener is not thrown, because the event has already happened. */
  private static void report(RuntimeException failure) {
    Thread thread = Thread.currentThread();
    thread.getUncaughtExceptionHandler().uncaughtException(thread, failure);
  }
}
