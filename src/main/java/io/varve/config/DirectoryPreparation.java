package io.varve.config;

import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.RestoreSource;
import io.varve.checkpoint.StoreCopy;
import io.varve.cluster.replica.SnapshotRecovery;
import io.varve.cluster.standalone.ForceStandalone;
import io.varve.cluster.standalone.RaftDirectoryRemoval;
import io.varve.cluster.standalone.StartCheck;
import io.varve.log.LogReplication;
import io.varve.mvcc.MvccListener;
import io.varve.storage.rocksdb.RocksDbLock;
import io.varve.store.DataDirectory;
import io.varve.store.StoreOpener;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.FailureAnalyzedException;

/**
 * Prepares the store before it opens: checks its format, finishes work that a crash interrupted,
 * restores a checkpoint or a backup, and removes a store that is started standalone from its former
 * cluster. A {@link StoreCopy} is left as it is.
 *
 * @param checkpointToRestore the checkpoint that replaces the store, or null
 * @param backupToRestore the backup that replaces the store, or null
 * @param backupInSettings the backup that the settings name, even if it is not restored, or null
 * @param replication the replication of a store in a cluster, or null
 * @param restoresOnlyIfEmpty whether the restore applies only where no store exists
 * @param acceptDataLoss whether the store may leave its cluster while it awaits a repair
 */
public record DirectoryPreparation(
    StartCheck check,
    NewStoreCheck newStore,
    CheckpointService checkpoints,
    @Nullable String checkpointToRestore,
    @Nullable RestoreSource backupToRestore,
    @Nullable RestoreSource backupInSettings,
    @Nullable LogReplication replication,
    boolean restoresOnlyIfEmpty,
    boolean acceptDataLoss) {

  /** Refuses a start that would create a store although the data may exist elsewhere. */
  public interface NewStoreCheck {
    /** Allows every new store. */
    NewStoreCheck NONE = _ -> {};

    /**
     * Throws if the empty data directory must not become a new store.
     *
     * @param restoreMarks identify earlier restores of the new store's source; none for an empty
     *     store
     */
    void run(List<String> restoreMarks);
  }

  /**
   * Prepares the store. If the store has to leave its cluster, or was restored for a new cluster,
   * it is opened with {@code opener}. Throws {@code STORE_LOCKED} if the store is open elsewhere,
   * {@code UNKNOWN_FORMAT}, and {@code STORE_UNAVAILABLE} if {@link StartCheck} refuses the start.
   */
  public void run(StoreOpener opener) {
    Path dataDirectory = check.dataDirectory();
    StoreCopy copy = StoreCopy.at(dataDirectory);
    if (copy != null) {
      requireOnlyReads(copy);
      return;
    }
    if (Files.notExists(dataDirectory)) {
      runCheck(); // so that a refused start creates no directory
    }
    DataDirectory.prepare(dataDirectory);
    boolean restores;
    ForceStandalone forceStandalone = null;
    try (RocksDbLock _ = RocksDbLock.take(DataDirectory.database(dataDirectory))) {
      runCheck();
      if (replication == null && wasInCluster()) {
        forceStandalone = new ForceStandalone(check.raftDirectory());
      }
      restores = willRestore();
      boolean isRequested = DataDirectory.takeNewStoreMarker(dataDirectory);
      boolean hasStore = DataDirectory.hasStore(dataDirectory);
      if (!hasStore && !isRequested) {
        newStore.run(
            backupToRestore == null
                ? Optional.ofNullable(checkpointToRestore).stream().toList()
                : CheckpointService.marksIfLeftOver(backupToRestore));
      } else if (hasStore && restores) {
        requireIntendedRestore();
      }
      if (!restores) {
        DataDirectory.requireKnownFormat(dataDirectory);
      }
      checkpoints.clearUnfinished();
      RaftDirectoryRemoval.finish(check.raftDirectory());
      if (replication != null) {
        replication.prepare();
      } else {
        SnapshotRecovery.run(dataDirectory);
      }
      if (checkpointToRestore != null) {
        checkpoints.restoreAtStart(checkpointToRestore);
      } else if (backupToRestore != null) {
        checkpoints.restoreAtStart(backupToRestore);
      }
      if (backupInSettings != null) {
        checkpoints.completeMarks(backupInSettings);
      }
    }
    if (forceStandalone != null) {
      forceStandalone.run(opener, acceptDataLoss);
    } else if (restores && replication != null) {
      // Only a standalone start records when the lost revisions ended.
      opener.with(null).open(MvccListener.NONE, null).close();
    }
  }

  private void requireOnlyReads(StoreCopy copy) {
    boolean isMember = replication != null || check.newStoreMarker() != null;
    if (isMember || checkpointToRestore != null || backupToRestore != null) {
      throw new FailureAnalyzedException(
          "Cannot %s in %s. %s"
              .formatted(
                  isMember ? "run a node of a cluster" : "restore",
                  check.dataDirectory(),
                  copy.reason()),
          "Set varve.data-dir to another directory. To read the copy instead, start without"
              + " varve.restore and without the settings of a cluster. Nothing was changed.");
    }
  }

  private void requireIntendedRestore() {
    if (backupToRestore != null && checkpoints.hasLostItsTarget(backupToRestore)) {
      throw new FailureAnalyzedException(
          "This store was restored from varve.restore with a varve.restore-to that is no longer"
              + " set, so this start would replace the store with the newest moment of that"
              + " backup.",
          "Remove varve.restore too. To replace the store, delete the file db/RESTORED in the data"
              + " directory. Nothing was changed.");
    }
  }

  private boolean wasInCluster() {
    return Files.exists(check.raftDirectory())
        || (check.mayLeaveCluster() && DataDirectory.hasRaftPosition(check.dataDirectory()));
  }

  private void runCheck() {
    boolean hasSource = checkpointToRestore != null || backupToRestore != null;
    check.run(replication != null, hasSource && !restoresOnlyIfEmpty);
  }

  private boolean willRestore() {
    return checkpointToRestore != null
        ? checkpoints.willRestoreAtStart(checkpointToRestore)
        : backupToRestore != null && checkpoints.willRestoreAtStart(backupToRestore);
  }
}
