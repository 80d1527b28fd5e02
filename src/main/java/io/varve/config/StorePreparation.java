package io.varve.config;

import io.varve.cluster.ForceStandalone;
import io.varve.log.LogReplication;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.session.checkpoint.CheckpointService;
import io.varve.session.checkpoint.DataDirectoryRestore;
import io.varve.storage.rocksdb.OfflineMetaReader;
import io.varve.storage.rocksdb.RocksDbLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/**
 * Prepares the store before it opens: checks its format, finishes what a crash interrupted,
 * restores a checkpoint, and leaves the cluster that the store was in if it is started alone.
 *
 * @param cluster the replication of a store in a cluster, or null
 * @param clusterDirectory the log of the cluster, if the store is or was in one
 */
record StorePreparation(
    StoreProperties store,
    CheckpointService checkpoints,
    @Nullable LogReplication cluster,
    Path clusterDirectory) {
  /**
   * Prepares the store, which {@code opening} opens if it has to leave its cluster. Throws {@code
   * STORE_LOCKED} if the store is open elsewhere, {@code UNKNOWN_FORMAT}, and {@code
   * STORE_UNAVAILABLE} if it may not leave its cluster.
   */
  void run(Function<LogReplication, MvccStore> opening) {
    String checkpointToRestore = store.checkpointToRestore();
    if (cluster != null && checkpointToRestore != null) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.restore",
          checkpointToRestore,
          "The other nodes of the cluster would have another store: restore it with"
              + " varve.cluster.enabled=false and varve.recovery.leave-cluster=true, and begin a"
              + " new cluster with it.");
    }
    ForceStandalone departure =
        cluster == null && Files.exists(clusterDirectory)
            ? new ForceStandalone(clusterDirectory, store.recovery().leaveCluster())
            : null;
    try (RocksDbLock _ = RocksDbLock.take(store.engineDirectory())) {
      if (checkpointToRestore == null || !checkpoints.willRestoreAtStart(checkpointToRestore)) {
        requireKnownFormat();
      }
      checkpoints.clearUnfinished();
      if (cluster != null) {
        cluster.prepare();
      }
      if (checkpointToRestore != null) {
        checkpoints.restoreAtStart(checkpointToRestore);
      }
    }
    if (departure != null) {
      departure.run(opening, store.recovery().acceptDataLoss());
    }
  }

  /**
   * Refuses a store of another format while its directory is still untouched. Opening it would
   * refuse it too, but only after RocksDB has rewritten files.
   */
  private void requireKnownFormat() {
    Path database = DataDirectoryRestore.nextDatabase(store.dataDir());
    byte[] row = OfflineMetaReader.find(database, StoreFormat.key());
    if (row != null) {
      StoreFormat.require(row);
    }
  }
}
