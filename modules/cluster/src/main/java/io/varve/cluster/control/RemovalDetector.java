package io.varve.cluster.control;

import io.varve.cluster.control.Action.Task;
import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.Quorum;
import io.varve.cluster.model.RaftView.Role;
import java.util.List;
import org.slf4j.event.Level;

/** Notices that this node was removed. A removed node may never get the entry that says so. */
final class RemovalDetector {
  /** A node that has just been added may hold older handshakes for this long. */
  private static final long DELAY_MS = 2_000;

  private final Step step;

  /** Whether this process began without a cluster, and has not been a member yet. */
  private boolean isNew;

  private long includedMs;
  private boolean isRemoved;
  private boolean areElectionsPaused;

  RemovalDetector(Step step) {
    this.step = step;
    this.isNew = step.raft().role() == Role.NONE;
  }

  boolean isRemoved() {
    return isRemoved;
  }

  boolean areElectionsPaused() {
    return areElectionsPaused;
  }

  void observe() {
    isNew &= !step.isMember();
    long omitting = step.handshakes().stream().filter(this::omitsThisNode).count();
    if (isNew || omitting == 0 || omitting + 1 < Quorum.majorityOf(step.raft().members().size())) {
      includedMs = step.nowMs();
      isRemoved = false;
    } else if (!isRemoved && step.nowMs() - includedMs >= DELAY_MS) {
      isRemoved = true;
      step.log(
          Level.WARN,
          "Node %s is no longer a member of its cluster, and gets no more writes. Stop it, or add"
              + " it again with POST /v1/admin/cluster/members or in the members file",
          step.nodeId());
    }
  }

  /**
   * Pauses elections while this node is removed. Ratis shuts down a non-member that starts an
   * election, so the copy for its next addition would never arrive. Also pauses them among members
   * that are too old, which would vote for this node, but get no entries from it.
   */
  void decide(Step.Lane server) {
    boolean isFollowing = step.isMember() && step.raft().leader() != null;
    boolean isOutnumbered = step.is(Fact.OUTNUMBERED);
    boolean mustPause =
        isOutnumbered || (!isNew && !isFollowing && isRemovedForLeader(step.handshakes()));
    boolean isInformed = isOutnumbered || !step.handshakes().isEmpty();
    if (mustPause != areElectionsPaused && isInformed && server.isIdle()) {
      areElectionsPaused = mustPause;
      server.repeat(mustPause ? Task.PAUSE_ELECTIONS : Task.RESUME_ELECTIONS, 0);
    }
  }

  boolean isRemovedForLeader(List<Handshake> others) {
    return others.stream()
        .anyMatch(other -> other.state() == MemberState.LEADER && omitsThisNode(other));
  }

  private boolean omitsThisNode(Handshake other) {
    return other.isInCluster()
        && !other.members().contains(step.memberId())
        && step.raft().members().size() > 1;
  }
}
