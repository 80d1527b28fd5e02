package io.varve.config;

import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.RestoreSource;
import io.varve.cluster.ForceStandalone;
import io.varve.cluster.replica.SnapshotRecovery;
import io.varve.log.LogReplication;
import io.varve.model.StoreErrors;
import io.varve.mvcc.MvccStore;
import io.varve.storage.rocksdb.RocksDbLock;
import io.varve.store.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the store before it opens: checks its format, finishes work that a crash interrupted,
 * restores a checkpoint or a backup, and removes a store that is started standalone from its former
 * cluster.
 *
 * @param checkpointToRestore the checkpoint that replaces the store, or null
 * @param backupToRestore the backup that replaces the store, or null
 * @param replication the replication of a store in a cluster, or null
 * @param raftDirectory the directory of the Raft log, if the store is or was in a cluster
 * @param mayLeaveCluster whether the store may leave a cluster that has other members
 * @param acceptDataLoss whether the store may leave its cluster while it awaits a repair
 */
public record DirectoryPreparation(
    Path dataDirectory,
    CheckpointService checkpoints,
    @Nullable String checkpointToRestore,
    @Nullable RestoreSource backupToRestore,
    @Nullable LogReplication replication,
    Path raftDirectory,
    boolean mayLeaveCluster,
    boolean acceptDataLoss) {

  /**
   * Prepares the store. If the store has to leave its cluster, or was restored for a new cluster,
   * it is opened with {@code opener}. Throws {@code STORE_LOCKED} if the store is open elsewhere,
   * {@code UNKNOWN_FORMAT}, and {@code STORE_UNAVAILABLE} if it may not leave its cluster.
   */
  public void run(Function<@Nullable LogReplication, MvccStore> opener) {
    ForceStandalone forceStandalone =
        replication == null && Files.exists(raftDirectory)
            ? new ForceStandalone(raftDirectory, mayLeaveCluster)
            : null;
    boolean restores;
    try (RocksDbLock _ = RocksDbLock.take(DataDirectory.database(dataDirectory))) {
      restores = willRestore();
      if (!restores) {
        DataDirectory.requireKnownFormat(dataDirectory);
      }
      if (replication == null && forceStandalone == null && !mayLeaveCluster) {
        requireStandalone();
      }
      checkpoints.clearUnfinished();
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
    }
    if (forceStandalone != null) {
      forceStandalone.run(opener, acceptDataLoss);
    } else if (restores && replication != null) {
      opener.apply(null).close(); // only a standalone start records when the lost revisions ended
    }
  }

  /**
   * Refuses the store of a node whose Raft log is missing, because that log can have acknowledged
   * writes that the store lacks.
   */
  private void requireStandalone() {
    if (DataDirectory.belongsToCluster(dataDirectory)) {
      throw StoreErrors.unavailable(
          ("This store belongs to a cluster, but its Raft log is not in %s. Set varve.cluster.dir"
                  + " to the directory of the Raft log. If the Raft log is lost, start with"
                  + " varve.recovery.leave-cluster=true; the newest writes may then be missing.")
              .formatted(raftDirectory));
    }
  }

  private boolean willRestore() {
    return checkpointToRestore != null
        ? checkpoints.willRestoreAtStart(checkpointToRestore)
        : backupToRestore != null && checkpoints.willRestoreAtStart(backupToRestore);
  }
}
