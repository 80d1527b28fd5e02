package io.varve.cluster;

import io.varve.cluster.model.ClusterSettings;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.peer.Handshake;
import io.varve.cluster.peer.PeerClient;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks whether a single store could bootstrap a cluster with the other nodes of its settings. */
final class BootstrapPreflight {
  private static final Logger log = LoggerFactory.getLogger(BootstrapPreflight.class);

  private BootstrapPreflight() {}

  /**
   * Returns why the store should go on alone, with the remedy, or null if it should restart as a
   * node. That it must also if another node serves a cluster: clients would see two stores. Waits
   * up to 3 s for each node, and changes nothing on any of them.
   */
  static @Nullable String obstacle(ClusterSettings settings, InstantSource clock) {
    PeerClient peerClient = new PeerClient(settings, clock);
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
      } catch (IOException e) {
        obstacles.add(
            "Cannot reach node %s (%s). Start it, or remove it from the members file"
                .formatted(other.describe(), e.getMessage()));
      }
    }
    return obstacles.isEmpty() ? null : obstacles.getFirst();
  }

  private static String otherData(Member node) {
    return ("Node %s has the data of another cluster. If that is not needed, start the node with an"
            + " empty data directory; on Kubernetes, delete its claim and its pod")
        .formatted(node.describe());
  }
}
