package io.varve.etcd.node;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/**
 * This node, which is standalone or a member of a cluster. Ids are stable and never 0. Thread-safe.
 */
public sealed interface Node permits ClusterMember, StandaloneNode {
  long clusterId();

  long memberId();

  /** Returns the Raft term, or 1 for a standalone node. */
  long term();

  /** Returns the id of the leader, or 0 if no leader is known. */
  long leaderId();

  /** Returns the members of the cluster, or an empty list for a standalone node. */
  List<Peer> peers();

  /** Whether this node accepts writes. */
  boolean isLeader();

  /** Whether this node has not kept up with a leader for three election timeouts. */
  boolean isWithoutLeader();

  /**
   * Waits until a read on this node sees every write that any node had acknowledged before the
   * call. Returns false if this cannot be confirmed within a second.
   */
  boolean awaitCurrent();

  /** Whether the store may serve serializable reads without asking a leader. */
  boolean servesLocalReads();

  /**
   * Sends a request to another member. The result fails with {@link java.net.ConnectException} if
   * the member has certainly not received the request.
   */
  CompletableFuture<byte[]> send(long memberId, byte[] request);

  /** Responds to the requests of other members from now on. {@code handler} may block. */
  void serve(UnaryOperator<byte[]> handler);

  /** Updates this node's view of the cluster. Call this method several times a second. */
  void refresh();

  /**
   * A member of a cluster.
   *
   * @param clusterAddress host and port for the other members
   * @param httpAddress host and port of its HTTP API
   */
  record Peer(long id, String name, String clusterAddress, String httpAddress) {}
}
