package io.varve.cluster.standalone;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.DesiredMembersFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides how long a store with a {@link DesiredMembersFile} runs standalone. A store that has run
 * standalone stays standalone, even across restarts, until the file lists more nodes and those
 * nodes are waiting for this store. This class loads no class of Ratis while there is no Raft log
 * and only one node is listed.
 *
 * @param settings returns the settings that the store would have as a node; if the store cannot be
 *     a node, throws an exception whose message has the reason and the remedy
 */
public record StandaloneMode(
    Path dataDirectory,
    DesiredMembersFile file,
    Supplier<ClusterSettings> settings,
    InstantSource clock) {
  private static final Logger log = LoggerFactory.getLogger(StandaloneMode.class);

  /** Exists while the store is to start standalone, whatever its members file lists. */
  private static final String MARKER = "STANDALONE";

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /**
   * Returns whether the process starts standalone. The process starts as a node of a cluster if its
   * Raft log has other members, or if the file lists other nodes and the store has not run
   * standalone.
   *
   * @param listedNodes the number of nodes in the members file
   * @param leavesCluster whether the operator has told the store to leave its cluster
   */
  public static boolean applies(
      int listedNodes, Path dataDirectory, Path raftDirectory, boolean leavesCluster) {
    if (!Files.exists(raftDirectory)) {
      return listedNodes <= 1 || Files.exists(dataDirectory.resolve(MARKER));
    }
    return listedNodes <= 1
        && (leavesCluster || !new ForceStandalone(raftDirectory).needsOtherNodes());
  }

  /**
   * Waits until the store should restart as the first node of a cluster, and ends the mode. Returns
   * false if the mode cannot be ended, which is logged.
   */
  public boolean awaitEnd() throws InterruptedException {
    deleteNewStoreMarker();
    Path marker = dataDirectory.resolve(MARKER);
    try {
      Files.write(marker, new byte[0]);
    } catch (IOException e) {
      log.debug("Cannot write {}; a restart will wait for the nodes listed by then", marker, e);
    }
    awaitOtherNodes();
    try {
      Files.deleteIfExists(marker);
      return true;
    } catch (IOException e) {
      log.error(
          "Cannot delete {}, so this store stays standalone. Delete the file and restart the"
              + " process to bootstrap the cluster",
          marker,
          e);
      return false;
    }
  }

  /** The store exists now, so the permission to create a store must not apply to a later start. */
  private void deleteNewStoreMarker() {
    try {
      Files.deleteIfExists(file.newStoreMarker());
    } catch (IOException _) {
      log.info(
          "Cannot delete {}. Remove it before this server becomes a cluster; the Helm chart does"
              + " that by itself",
          file.newStoreMarker());
    }
  }

  private void awaitOtherNodes() throws InterruptedException {
    String logged = "";
    while (true) {
      Thread.sleep(POLL_INTERVAL);
      file.reload();
      if (file.members().size() > 1) {
        String obstacle = obstacle();
        if (obstacle == null) {
          return;
        }
        if (!obstacle.equals(logged)) {
          log.warn(
              "This store cannot bootstrap a cluster yet, and keeps serving standalone. {}",
              obstacle);
          logged = obstacle;
        }
      }
    }
  }

  private @Nullable String obstacle() {
    try {
      return BootstrapPreflight.obstacle(settings.get(), clock);
    } catch (RuntimeException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
