package io.varve.mvcc;

import io.varve.commit.CommitClock;
import io.varve.commit.CommitObserver;
import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.mvcc.read.SnapshotManager;
import io.varve.mvcc.table.Table;
import java.util.List;

/** Updates the tables and caches that each ordered commit affects, and notifies the listener. */
record StoreCommitObserver(
    SnapshotManager snapshots, List<Table> tables, CommitClock commitClock, MvccListener listener)
    implements CommitObserver {
  @Override
  public void ordered(LogRecord logged) {
    if (logged instanceof Commit commit) {
      snapshots.ordered(commit);
      commitClock.reached(commit.timeMs());
    }
    for (int i = 0; i < tables.size(); i++) {
      tables.get(i).apply(logged);
    }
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
