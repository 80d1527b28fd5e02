package io.varve.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The members and the leader of a cluster, as seen by the node that responded.
 *
 * @param leader the id of the leader, or null if the leader is unknown or the server is not part of
 *     a cluster
 * @param members the nodes of the cluster; empty if the server is not part of a cluster
 * @param json the complete JSON response of the server, including the fields that this record does
 *     not expose
 */
public record ClusterInfo(@Nullable String leader, List<Member> members, String json) {
  public ClusterInfo {
    members = List.copyOf(members);
  }

  /**
   * A node of a cluster.
   *
   * @param id the id of the node, as configured in the node's own settings
   * @param address the host and port at which other nodes connect to this node
   * @param http the host and port of the node's HTTP API
   */
  public record Member(String id, String address, String http) {}
}
