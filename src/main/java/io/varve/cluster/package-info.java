/**
 * Replication of a store in a cluster of nodes, which agree on each write. Consensus is that of
 * Apache Ratis. {@link io.varve.cluster.replica.RaftCommitLog} is the log of a store in a cluster,
 * {@link io.varve.cluster.replica.ReplicatedStore} leads or follows, and {@link
 * io.varve.cluster.ClusterNode} is the node.
 */
@NullMarked
package io.varve.cluster;

import org.jspecify.annotations.NullMarked;
