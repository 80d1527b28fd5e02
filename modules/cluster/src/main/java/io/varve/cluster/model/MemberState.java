package io.varve.cluster.model;

/** The state of a node in its cluster. */
public enum MemberState {
  /** The Raft server of the node is starting, for the first time or after a failure. */
  STARTING,
  /** The node is in no cluster yet, and waits to be made a member. */
  JOINING,
  /** The node knows no leader, or is elected and has not committed an entry yet. */
  CANDIDATE,
  /** The node applies the entries of its leader. */
  FOLLOWER,
  /** The node knows a leader, and is further behind than {@link ClusterSettings#maxLag}. */
  LAGGING,
  /** The node is a follower, and would refuse all writes as the leader because its disk is full. */
  DISK_FULL,
  /** The node is elected, but its store does not accept writes yet. */
  ELECTED,
  /** The node is the leader, and accepts writes. */
  LEADER,
  /** The other nodes no longer count this node as a member. */
  REMOVED,
  /**
   * The entries of the node did not commit while it was the leader, and the node has not caught up
   * since.
   */
  STALLED,
  /** The node could not write its Raft log or apply an entry. Its Raft server is restarted. */
  FAILED,
  /**
   * The store of the node is corrupt or differs from the other stores, and is being replaced by a
   * copy.
   */
  REPAIRING,
  /**
   * Another process runs as this node. This process takes no part in the cluster until it is
   * started again.
   */
  DUPLICATE,
  /** The node has commits that its cluster lacks. It keeps them, and stays out of the cluster. */
  DIVERGED,

  /** The node is shut down. */
  CLOSED;

  /** Whether the node is out of service, whatever its role in Raft is. */
  public boolean isOutOfService() {
    return switch (this) {
      case STALLED, FAILED, REPAIRING, DUPLICATE, DIVERGED, CLOSED -> true;
      case STARTING, JOINING, CANDIDATE, FOLLOWER, LAGGING, DISK_FULL, ELECTED, LEADER, REMOVED ->
          false;
    };
  }
}
