package io.varve.mvcc;

import io.varve.commit.CommitClock;
import io.varve.commit.CommitObserver;
import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.mvcc.read.SnapshotManager;
import io.varve.mvcc.schema.CoordinationTable;
import io.varve.mvcc.schema.ExpiryTable;
import io.varve.mvcc.schema.IdempotencyTable;
import io.varve.mvcc.schema.MirroredRangeTable;

/** Updates the tables and caches that each ordered commit affects, and notifies the listener. */
record StoreCommitObserver(
    SnapshotManager snapshots,
    IdempotencyTable idempotency,
    MirroredRangeTable mirroredRanges,
    ExpiryTable expiries,
    CoordinationTable coordination,
    LoggedRetention retention,
    CommitClock commitClock,
    MvccListener listener)
    implements CommitObserver {
  @Override
  public void ordered(Commit commit) {
    snapshots.ordered(commit);
    idempotency.add(commit);
    mirroredRanges.apply(commit);
    expiries.add(commit);
    coordination.apply(commit);
    retention.apply(commit);
    commitClock.reached(commit.timeMs());
  }

  @Override
  public void metadataChanged(LogRecord change) {
    idempotency.add(change);
    mirroredRanges.apply(change);
    retention.apply(change);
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
