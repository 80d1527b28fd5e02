package io.varve.txn;

import io.varve.mvcc.MvccStore;
import io.varve.mvcc.read.Snapshot;

/** Opens the snapshots that reads and transactions ask for. Thread-safe. */
record ReadPoints(MvccStore store, ReadTimeClock readClock) {
  /**
   * Opens the state at {@code point}. If that state is pruned, the error is thrown by each read of
   * a pruned range, and not by this method.
   */
  Snapshot open(ReadPoint point) {
    return switch (point) {
      case ReadPoint.Latest _ -> readClock.snapshotNow(store::snapshot);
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
    return readClock.snapshotNow(store::snapshotOfOrdered);
  }
}
