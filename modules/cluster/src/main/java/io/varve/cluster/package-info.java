/**
 * Replication of a store in a cluster of nodes, which agree on each write through Apache Ratis.
 * {@link io.varve.cluster.ClusterNode} is the entry point. This package bootstraps the cluster,
 * changes its members and its leader, and tracks the state of the node.
 */
@NullMarked
package io.varve.cluster;

import org.jspecify.annotations.NullMarked;
