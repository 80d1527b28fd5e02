package io.varve.cluster.replica;

import io.varve.checkpoint.DataDirectoryRestore;
import io.varve.model.StoreErrors;
import java.nio.file.Path;
import java.util.concurrent.locks.ReentrantLock;

/** Closes a store that is in quarantine, and replaces a store with a copy. Thread-safe. */
public final class FollowerStoreInstaller {
  private final ReplicatedStore store;
  private final Path dataDirectory;

  /**
   * Held while a store is closed or replaced. This lock is taken before the lock under which
   * entries are applied.
   */
  private final ReentrantLock replacing = new ReentrantLock();

  FollowerStoreInstaller(ReplicatedStore store, Path dataDirectory) {
    this.store = store;
    this.dataDirectory = dataDirectory;
  }

  /** Returns the directory with the engine's files of the store. */
  public Path database() {
    return DataDirectoryRestore.nextDatabase(dataDirectory);
  }

  /**
   * Replaces the store with {@code database}, a directory on its disk, as {@link #replace} does.
   */
  public void replaceWith(Path database) {
    replace(() -> DataDirectoryRestore.replace(dataDirectory, database));
  }

  /**
   * Replaces the store with a copy, which ends its quarantine. No entry may be applied meanwhile.
   * If the copy does not open, a store in quarantine stays closed.
   *
   * @param putInPosition schedules the copy to be opened next
   */
  void replace(Runnable putInPosition) {
    replacing.lock();
    try {
      store.position().suspend();
      long failedOpenings = store.quarantine().failedOpenings();
      store
          .sessions()
          .whileClosed(
              _ -> {
                putInPosition.run();
                return true;
              });
      if (store.quarantine().failedOpenings() != failedOpenings) {
        throw StoreErrors.corrupted("the copy from another node cannot be opened.", null);
      }
      store.position().rewindToCopy();
      store.quarantine().end();
    } finally {
      closeIfQuarantined();
      replacing.unlock();
    }
  }

  /**
   * Closes a store that is in quarantine, which ends its watches, transactions and copies. Entries
   * are skipped from now on, and stay in the Raft log.
   */
  public void closeIfQuarantined() {
    replacing.lock();
    try {
      if (store.quarantine().isActive()) {
        store.quarantine().markClosed();
        store.sessions().suspend(Quarantine.REFUSAL);
        store.stepDown();
        store.snapshots().withdraw();
      }
    } finally {
      replacing.unlock();
    }
  }
}
