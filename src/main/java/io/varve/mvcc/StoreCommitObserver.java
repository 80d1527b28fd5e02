package io.varve.mvcc;

import io.varve.commit.CommitObserver;
import io.varve.log.Commit;
import io.varve.mvcc.read.SnapshotManager;
import io.varve.mvcc.schema.ExpiryTable;
import io.varve.mvcc.schema.IdempotencyTable;
import io.varve.mvcc.schema.StoreFormat;

/** Updates the tables and caches that each ordered commit affects, and notifies the listener. */
record StoreCommitObserver(
    StoreFormat format,
    SnapshotManager snapshots,
    IdempotencyTable idempotency,
    ExpiryTable expiries,
    CommitClock commitClock,
    MvccListener listener)
    implements CommitObserver {
  @Override
  public void ordered(Commit commit) {
    format.raiseFor(commit);
    snapshots.ordered(commit);
    idempotency.add(commit);
    expiries.add(commit);
    commitClock.reached(commit.timeMs());
  }

  @Override
  public void flushNeeded() {
    listener.flushNeeded();
  }

  @Override
  public void failed(String reason, Throwable cause) {
    listener.becameReadOnly(reason, cause);
  }
}
