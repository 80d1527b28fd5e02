package io.varve.cluster.control;

import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.RaftView;
import io.varve.cluster.model.RaftView.Role;
import io.varve.cluster.model.ShutdownPhase;
import org.jspecify.annotations.Nullable;

/**
 * The state of a {@link NodeController} that other threads and other nodes see.
 *
 * @param isFormed whether the node knows that its cluster has formed
 * @param isReady whether the node is a member that keeps up with a leader, or leads
 * @param awaited what the node waits for before it belongs to a complete cluster, or null
 * @param lostTerm the term whose leader this node has lost; negative if there is none
 * @param couldLead whether this follower would serve if it were elected
 * @param stalls how often the entries of this node have stopped committing while it led
 * @param removing see {@link Handshake#removing}
 * @param isIdle whether the cluster has been healthy and without writes for a while
 * @param isClockSkewed whether no majority agrees with the clock of this node
 * @param isHung whether only a restart of the process can bring this node back
 */
public record NodeStatus(
    MemberState state,
    ShutdownPhase shutdownPhase,
    boolean isFormed,
    boolean isReady,
    @Nullable String awaited,
    long lostTerm,
    boolean couldLead,
    long stalls,
    String removing,
    boolean isIdle,
    boolean isClockSkewed,
    boolean isHung) {

  static final long REFUSED = -1;
  static final long LEADING = -2;

  /** Returns the status of a node whose controller does not run. */
  public static NodeStatus of(MemberState state) {
    return new NodeStatus(
        state,
        ShutdownPhase.RUNNING,
        false,
        false,
        null,
        -1,
        false,
        0,
        "",
        false,
        false,
        state == MemberState.FAILED);
  }

  /**
   * Returns the rank of this node as a candidate if it has lost the leader of {@code term}, and a
   * negative number otherwise. The last two arguments name the last entry of its log.
   */
  public long preVote(long term, RaftView raft, long lastTerm, long lastIndex) {
    if (raft.term() == term && raft.role() == Role.LEADER) {
      return LEADING;
    }
    if (raft.term() != term || (lostTerm != term && raft.leader() != null)) {
      return REFUSED;
    }
    // Only logs that end in the same term can be compared by their length.
    return lastTerm != term ? 0 : 2 * lastIndex + (lostTerm == term && couldLead ? 1 : 0);
  }
}
