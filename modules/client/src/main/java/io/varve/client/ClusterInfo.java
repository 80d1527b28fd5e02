package io.varve.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cluster, as one of its nodes sees it.
 *
 * @param leader the id of the leader; null if it is unknown, or there is no cluster
 * @param members the nodes; empty if the store is in no cluster
 * @param json the server's whole response, with the members that have no component here
 */
public record ClusterInfo(@Nullable String leader, List<Member> members, String json) {
  public ClusterInfo {
    members = List.copyOf(members);
  }

  /**
   * A node of a cluster.
   *
   * @param id the id of the node, as in its own settings
   * @param address host and port for connections from other nodes
   * @param http host and port of its HTTP API
   */
  public record Member(String id, String address, String http) {}
}
