package io.varve.faults.cluster;

import java.util.List;

/**
 * Describes the cluster of a run.
 *
 * @param product what the nodes run
 * @param server the command that starts a node, without its settings
 * @param size the number of nodes
 * @param usesTls whether Varve encrypts its HTTP API and the connections between nodes
 * @param usesEtcdApi whether the clients use etcd's API instead of Varve's
 */
public record ClusterSetup(
    Product product, List<String> server, int size, boolean usesTls, boolean usesEtcdApi) {
  /** What the nodes run. */
  public enum Product {
    VARVE,
    /** For comparison: a run measures its availability, and checks only etcd's API. */
    ETCD
  }

  /** Returns nodes of Varve without TLS. A single node is a standalone server. */
  public static ClusterSetup varve(List<String> server, int size) {
    return new ClusterSetup(Product.VARVE, server, size, false, false);
  }
}
