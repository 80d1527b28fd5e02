package io.varve.client;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The cluster of nodes that hold the same store, as one of them sees it.
 *
 * @param node the id of the node that responded; empty where it is in no cluster
 * @param term the election that chose the leader; the highest one counts
 * @param leader the id of the leader; null if the node knows none
 * @param members host and port of each node, by its id
 */
record ClusterView(String node, long term, @Nullable String leader, Map<String, String> members) {
  /** A store that is in no cluster. */
  static final ClusterView STANDALONE = new ClusterView("", 0, null, Map.of());

  ClusterView {
    members = Map.copyOf(members);
  }

  /**
   * Whether this view is of a later election than the other, or of the same one while the other
   * knows no leader.
   */
  boolean isNewerThan(ClusterView other) {
    return term > other.term || (term == other.term && other.leader == null);
  }
}
