package io.varve.faults.cluster;

import java.util.List;

/**
 * Describes the cluster of a run.
 *
 * @param server the command that starts a node, without its settings
 * @param isEtcd whether the nodes run etcd, for comparison
 * @param size the number of nodes
 * @param usesTls whether Varve encrypts its HTTP API and the connections between nodes
 * @param usesEtcdApi whether the clients use etcd's API instead of Varve's
 */
public record ClusterSetup(
    List<String> server, boolean isEtcd, int size, boolean usesTls, boolean usesEtcdApi) {

  /** Returns nodes of Varve without TLS. A single node is a standalone server. */
  public static ClusterSetup varve(List<String> server, int size) {
    return new ClusterSetup(server, false, size, false, false);
  }
}
