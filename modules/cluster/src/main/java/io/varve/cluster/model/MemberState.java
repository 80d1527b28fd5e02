package io.varve.cluster.model;

/** The state of a node in its cluster, with the transitions that are legal. */
public enum MemberState {
  /** Its Raft server starts, for the first time or after a failure. */
  STARTING,
  /** It is in no cluster yet, and waits to be made a member. */
  JOINING,
  /** It knows no leader, or is elected and has not committed an entry yet. */
  CANDIDATE,
  /** It applies the entries of its leader. */
  FOLLOWER,
  /** It knows a leader, and is further behind than {@link ClusterSettings#maxLag}. */
  LAGGING,
  /** It follows, and would refuse all writes as the leader, since its disk is full. */
  DISK_FULL,
  /** It is elected, and its store takes no writes yet. */
  ELECTED,
  /** It takes the writes. */
  LEADER,
  /** The other nodes no longer count it as a member. */
  REMOVED,
  /** Its entries did not commit while it led, and it has not caught up since. */
  STALLED,
  /** It could not write its Raft log or apply an entry. Its Raft server is restarted. */
  FAILED,
  /** Its store is corrupt or differs from the others, and is being replaced by a copy. */
  REPAIRING,
  /** Another process runs as this node. This one takes no part until it is started again. */
  DUPLICATE,
  /** It is shut down. */
  CLOSED;

  /**
   * Whether {@code next} may follow this state. Roles are sampled, so any of them may follow any
   * other. A failed or repaired node takes a role only through {@link #STARTING}.
   */
  boolean mayPrecede(MemberState next) {
    return switch (this) {
      case STARTING,
          JOINING,
          CANDIDATE,
          FOLLOWER,
          LAGGING,
          DISK_FULL,
          ELECTED,
          LEADER,
          REMOVED,
          STALLED ->
          next != STARTING;
      case FAILED -> next == STARTING || next == REPAIRING || next == DUPLICATE || next == CLOSED;
      case REPAIRING -> next == STARTING || next == FAILED || next == DUPLICATE || next == CLOSED;
      case DUPLICATE -> next == CLOSED;
      case CLOSED -> false;
    };
  }

  /** Whether the node is out of service, whatever its role in Raft is. */
  public boolean isOutOfService() {
    return switch (this) {
      case STALLED, FAILED, REPAIRING, DUPLICATE, CLOSED -> true;
      case STARTING, JOINING, CANDIDATE, FOLLOWER, LAGGING, DISK_FULL, ELECTED, LEADER, REMOVED ->
          false;
    };
  }
}
