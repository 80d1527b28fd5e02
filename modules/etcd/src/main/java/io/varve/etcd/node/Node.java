package io.varve.etcd.node;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** This node, alone or in a cluster. Ids are stable and not 0. Thread-safe. */
public sealed interface Node permits ClusterMember, StandaloneNode {
  long clusterId();

  long memberId();

  /** The Raft term; 1 for a node that is alone. */
  long term();

  /** The id of the member that leads, or 0 if none is known. */
  long leaderId();

  /** The members of the cluster; empty for a node that is alone. */
  List<Peer> peers();

  /** Whether this node takes writes. */
  boolean isLeader();

  /** Whether it has not kept up with a leader for three election timeouts. */
  boolean isWithoutLeader();

  /**
   * Waits until a read here sees every write that any node had acknowledged. Returns false if that
   * is not confirmed within a second.
   */
  boolean awaitCurrent();

  /**
   * Sends a request to another member. The result fails with {@link java.net.ConnectException} if
   * the member has certainly not got it.
   */
  CompletableFuture<byte[]> send(long memberId, byte[] request);

  /** Responds to the requests of other members from now on. {@code handler} may block. */
  void serve(UnaryOperator<byte[]> handler);

  /** Updates what is known of the cluster. To be called several times a second. */
  void refresh();

  /**
   * A member of a cluster.
   *
   * @param clusterAddress host and port for the other members
   * @param httpAddress host and port of its HTTP API
   */
  record Peer(long id, String name, String clusterAddress, String httpAddress) {}
}
