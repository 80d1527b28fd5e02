package io.varve.cluster;

import java.io.IOException;
import java.time.InstantSource;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Checks whether a single store could begin a cluster with the other nodes of its settings. */
public final class ClusterPreflight {
  private ClusterPreflight() {}

  /**
   * Returns why it could not, with the remedy, or null. Waits up to 3 s for each node. Changes
   * nothing on any of them.
   */
  public static @Nullable String obstacle(ClusterSettings settings, InstantSource clock) {
    List<Member> members = settings.listed();
    if (!members.getFirst().id().equals(settings.nodeId())) {
      return "Only the first member begins a cluster: list " + settings.nodeId() + " first";
    }
    OtherNodes others = new OtherNodes(settings, clock);
    for (Member other : members.subList(1, members.size())) {
      try {
        Greeting greeting = others.greet(other);
        if (greeting.isInGroup()) {
          return ("Node %s has the data of another cluster. Start it with an empty data directory;"
                  + " on Kubernetes, delete its claim and its pod")
              .formatted(other.id());
        }
        String objection = greeting.objection(other, Greeting.outsideOfCluster(settings));
        if (objection != null) {
          return objection;
        }
      } catch (IOException _) {
        return "Node " + other.id() + " does not respond";
      }
    }
    return null;
  }
}
