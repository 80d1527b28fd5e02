package io.varve.client.internal.http;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The members and the leader of a cluster, as seen by one node.
 *
 * @param node the id of the node that responded; empty for a standalone server
 * @param term the Raft term of the leader; the view with the highest term is the most recent
 * @param leader the id of the leader; null if the node knows of no leader
 * @param members the host and port of each node, by node id
 */
public record ClusterView(
    String node, long term, @Nullable String leader, Map<String, String> members) {
  /** The view of a server that is not part of a cluster. */
  public static final ClusterView STANDALONE = new ClusterView("", 0, null, Map.of());

  public ClusterView {
    members = Map.copyOf(members);
  }

  /**
   * Returns whether this view has a higher term than {@code other}, or has the same term while
   * {@code other} knows of no leader.
   */
  boolean isNewerThan(ClusterView other) {
    return term > other.term || (term == other.term && other.leader == null);
  }
}
