package io.varve.mvcc;

import io.varve.commit.CommitPipeline;
import io.varve.commit.RevisionAllocator;
import io.varve.commit.StoreStateMachine;
import io.varve.model.Invariant;
import io.varve.model.status.StoreState;
import io.varve.mvcc.cache.ReadCache;
import io.varve.mvcc.recovery.OpenedLog;
import io.varve.mvcc.recovery.SyncedRevisionFile;
import io.varve.storage.ReadOnlyStorage;
import io.varve.storage.StorageService;

/** Ends one open store, cleanly or after a failure. Thread-safe. */
final class StoreShutdown {
  private final StoreStateMachine state;
  private final StorageService storage;
  private final ReadOnlyStorage readOnlyStorage;
  private final ReadCache cache;
  private final OpenedLog openedLog;
  private final SyncedRevisionFile syncedFile;
  private final RevisionAllocator revisions;
  private final CommitPipeline commits;
  private final MaintenanceCoordinator maintenance;

  StoreShutdown(StoreParts parts) {
    this.state = parts.state;
    this.storage = parts.storage;
    this.readOnlyStorage = parts.readOnlyStorage;
    this.cache = parts.cache;
    this.openedLog = parts.openedLog;
    this.syncedFile = parts.syncedFile;
    this.revisions = parts.revisions;
    this.commits = parts.commits;
    this.maintenance = parts.maintenance;
  }

  /**
   * Closes a store that failed, without writing anything. Refuses all calls with {@code reason},
   * closes the engine, and waits for calls under way. Idempotent.
   */
  void abandon(String reason) {
    state.closeToBeReplaced(reason);
    commits.stop();
    commits.giveUp(); // closing takes for as long as the disk hangs
    try {
      closeEngine(); // first, so that a flush or prune under way ends at its next call
    } finally {
      maintenance.exclusively(
          () -> Invariant.check(!state.isLive(), "an abandoned store must not accept writes"));
      openedLog.close();
    }
  }

  /** Flushes and closes the store; {@code markClosed} makes it refuse calls. Idempotent. */
  void close(Runnable markClosed) {
    maintenance.exclusively(() -> flushAndClose(markClosed));
  }

  private void flushAndClose(Runnable markClosed) {
    if (state.state() == StoreState.CLOSED) {
      return;
    }
    try {
      if (state.isLive()) {
        var _ = maintenance.flush();
        revisions.close();
        syncedFile.raiseTo(openedLog.log().bounds().durable());
      }
    } finally {
      markClosed.run();
      commits.stop();
      closeFiles();
    }
  }

  private void closeFiles() {
    try {
      openedLog.close();
    } finally {
      closeEngine();
    }
  }

  private void closeEngine() {
    try (cache;
        storage) {
      readOnlyStorage.close(); // the engine would wait for its cursors
    }
  }
}
