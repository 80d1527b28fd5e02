package io.varve.cluster.standalone;

import io.varve.cluster.migration.VersionCheck;
import io.varve.cluster.migration.VersionCheck.OutdatedException;
import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.peer.PeerClient;
import io.varve.model.StoreErrors;
import io.varve.mvcc.schema.StoreFormat;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks whether a node could bootstrap a cluster with the other nodes of its settings. */
public final class BootstrapPreflight {
  private static final Logger log = LoggerFactory.getLogger(BootstrapPreflight.class);

  private static final Duration RETRY = Duration.ofSeconds(1);

  private BootstrapPreflight() {}

  /**
   * Returns whether this node, which has no store, will bootstrap a new cluster. The first member
   * waits until another node responds that it is in the cluster, or until all other nodes respond
   * that they are in no cluster. Changes nothing. Throws {@code STORE_UNAVAILABLE} if the process
   * is told to stop.
   */
  public static boolean awaitNewCluster(ClusterSettings settings, InstantSource clock) {
    if (!settings.listed().getFirst().id().equals(settings.nodeId())) {
      log.info(
          "Ignoring varve.restore and the backup, because only the first member creates a store");
      return false;
    }
    // Spring's own hook waits for the end of the start.
    Thread interrupter = new Thread(Thread.currentThread()::interrupt, "varve-preflight-stop");
    Runtime.getRuntime().addShutdownHook(interrupter);
    try {
      boolean isNew = awaitOtherNodes(settings, new PeerClient(settings, clock, () -> 0));
      Runtime.getRuntime().removeShutdownHook(interrupter);
      return isNew;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw StoreErrors.unavailable("The start was stopped while it waited for the other nodes.");
    }
  }

  private static boolean awaitOtherNodes(ClusterSettings settings, PeerClient peerClient)
      throws InterruptedException {
    Handshake own = Handshake.outsideOfCluster(settings);
    String logged = "";
    while (true) {
      String obstacle = null;
      for (Member other : settings.listed().subList(1, settings.listed().size())) {
        try {
          Handshake handshake = peerClient.handshake(other);
          if (handshake.isInCluster() && handshake.clusterName().equals(settings.clusterName())) {
            log.info(
                "Ignoring varve.restore and the backup, because node {} already has the cluster's"
                    + " store",
                other.id());
            return false;
          }
          obstacle = obstacle == null ? handshake.incompatibility(other, own) : obstacle;
        } catch (IOException e) {
          obstacle = unreachable(other, e);
        }
      }
      if (obstacle == null) {
        return true;
      }
      if (!obstacle.equals(logged)) {
        log.info(
            "The start waits until all other nodes respond that they have no cluster. {}",
            obstacle);
        logged = obstacle;
      }
      Thread.sleep(RETRY);
    }
  }

  /**
   * Returns why the store should stay standalone, with the remedy, or null if the store should
   * restart as a node. The store must also restart as a node if another node already serves a
   * cluster, because clients would otherwise see two stores. Waits up to 3 s for each node, and
   * changes nothing on any node.
   */
  public static @Nullable String obstacle(ClusterSettings settings, InstantSource clock) {
    PeerClient peerClient = new PeerClient(settings, clock, () -> 0);
    Handshake own = Handshake.outsideOfCluster(settings);
    List<String> obstacles = new ArrayList<>();
    if (!settings.listed().getFirst().id().equals(settings.nodeId())) {
      obstacles.add(
          "Only the first member bootstraps a cluster: list " + settings.nodeId() + " first");
    }
    for (Member other : settings.listed()) {
      if (other.id().equals(settings.nodeId())) {
        continue;
      }
      try {
        Handshake handshake = peerClient.handshake(other);
        if (handshake.clusterName().equals(settings.clusterName())
            && handshake.state() == MemberState.LEADER) {
          log.error(
              "Node {} leads a cluster that does not include this store. This store stops serving,"
                  + " so that clients do not see two stores; its data is retained. If the cluster"
                  + " has the right data, restart this node with an empty data directory",
              other.describe());
          return null;
        }
        String incompatibility =
            handshake.isInCluster() ? otherData(other) : handshake.incompatibility(other, own);
        if (incompatibility != null) {
          obstacles.add(incompatibility);
        }
        VersionCheck.require(handshake.storeFormat(), StoreFormat.NEWEST); // as a single store has
      } catch (IOException e) {
        obstacles.add(unreachable(other, e));
      }
    }
    return obstacles.isEmpty() ? null : obstacles.getFirst();
  }

  private static String unreachable(Member node, IOException cause) {
    if (cause instanceof OutdatedException) {
      return "Node %s is refused, because %s".formatted(node.describe(), cause.getMessage());
    }
    return "Cannot reach node %s (%s). Start it, or remove it from the members file"
        .formatted(node.describe(), cause.getMessage());
  }

  private static String otherData(Member node) {
    return ("Node %s has the data of another cluster. If that data is not needed, start the"
            + " node with an empty data directory; on Kubernetes, delete its claim and its"
            + " pod")
        .formatted(node.describe());
  }
}
