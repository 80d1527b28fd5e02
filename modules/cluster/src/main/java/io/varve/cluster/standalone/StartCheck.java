package io.varve.cluster.standalone;

import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.store.DataDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Refuses each start of the server that would, without being told to, take a store out of its
 * cluster or put an empty store in place of the cluster's store. This class loads no class of Ratis
 * unless the Raft directory exists.
 *
 * @param raftDirectory the directory of the Raft log, if the store is or was in a cluster
 * @param newStoreMarker the file that lets a lone node create a store; null if the server has no
 *     members file
 * @param mayLeaveCluster whether the operator has told the store to leave its cluster
 */
public record StartCheck(
    Path dataDirectory,
    Path raftDirectory,
    @Nullable Path newStoreMarker,
    boolean mayLeaveCluster) {
  /**
   * Throws {@code STORE_UNAVAILABLE}, with the remedy, if the server must not start.
   *
   * @param isNode whether the server starts as a node of a cluster
   * @param replacesStore whether the settings ask for a restore even if a store exists
   */
  public void run(boolean isNode, boolean replacesStore) {
    if (isNode && replacesStore) {
      throw StoreErrors.unavailable(
          "A node of a cluster cannot restore a checkpoint or a backup (varve.restore), because its"
              + " store would then differ from the other nodes. Remove that setting, or restore"
              + " with varve.cluster.enabled=false and varve.recovery.leave-cluster=true, then"
              + " start a new cluster from the restored store. For a new cluster, set"
              + " varve.restore-if-empty=true.");
    }
    if (!isNode && !mayLeaveCluster) {
      checkStandalone(replacesStore);
    }
  }

  private void checkStandalone(boolean replacesStore) {
    boolean hasStore = DataDirectory.hasStore(dataDirectory);
    if (Files.exists(raftDirectory)) {
      checkFormerNode(hasStore || replacesStore);
    } else if (DataDirectory.belongsToCluster(dataDirectory)) {
      throw missingRaftLog();
    }
    if (!hasStore) {
      requireMarker("has no store");
    }
  }

  private void checkFormerNode(boolean willHaveStore) {
    ForceStandalone node = new ForceStandalone(raftDirectory);
    if (node.needsOtherNodes()) {
      throw StoreErrors.unavailable(
          "This store belongs to a cluster, and other nodes may have newer writes. Start it with"
              + " varve.cluster.enabled=true. If the other nodes are lost, or this store is to"
              + " leave them, start it with varve.recovery.leave-cluster=true.");
    }
    if (!node.hasMembers()) {
      if (DataDirectory.hasRaftPosition(dataDirectory)) {
        throw missingRaftLog();
      }
      // A node creates an empty store before it has reached any other node.
      requireMarker("was still waiting to join a cluster");
    } else if (!willHaveStore) {
      throw StoreErrors.unavailable(
          ("There is a Raft log in %s, but %s has no store. Set varve.data-dir to the directory of"
               + " the store. If the store is lost, start with varve.recovery.leave-cluster=true,"
               + " which deletes the Raft log.")
              .formatted(raftDirectory, dataDirectory));
    }
  }

  /** The missing log can have acknowledged writes that the store lacks. */
  private StoreException missingRaftLog() {
    return StoreErrors.unavailable(
        ("This store belongs to a cluster, but its Raft log is not in %s. Set varve.cluster.dir"
                + " to the directory of the Raft log. If the Raft log is lost, start with"
                + " varve.recovery.leave-cluster=true; the newest writes may then be missing.")
            .formatted(raftDirectory));
  }

  /**
   * From its own disk, a lone node cannot tell a new installation from a cluster whose list was
   * shortened to a node that has lost its data.
   */
  private void requireMarker(String state) {
    if (newStoreMarker != null && !Files.exists(newStoreMarker)) {
      throw StoreErrors.unavailable(
          ("The members file lists only this node, and the node in %s %s. To keep the data of a"
                  + " cluster, list its other nodes again and start them. If no other node has the"
                  + " data, create the empty file %s. With the Helm chart, set"
                  + " persistence.newStore=true instead.")
              .formatted(dataDirectory, state, newStoreMarker));
    }
  }
}
