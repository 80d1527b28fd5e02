package io.varve.cluster.control;

import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.control.NodeView.Pending;
import io.varve.cluster.model.RaftView;
import io.varve.cluster.model.RaftView.Role;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** Notices that the entries of this leader do not commit, and when the node has recovered. */
final class StallDetector {
  /** How many election timeouts, and at least how many seconds, a leader may wait for an entry. */
  private static final int TIMEOUTS = 3;

  /** The size to expect of an entry that a new leader has inherited. */
  private static final long INHERITED_BYTES = 32 << 20;

  private final Step step;
  private final Handover handover;
  private final PendingTimer entries = new PendingTimer();
  private final PendingTimer snapshot = new PendingTimer();
  private boolean isStalled;
  private long stalledIndex;
  private long stalls;
  private Handover.@Nullable Reason reason;

  StallDetector(Step step, Handover handover) {
    this.step = step;
    this.handover = handover;
  }

  boolean isStalled() {
    return isStalled;
  }

  long stalls() {
    return stalls;
  }

  /** Why the leader must give up now, or null. */
  Handover.@Nullable Reason reason() {
    return reason;
  }

  long limitMs() {
    return TIMEOUTS * Math.max(1000, step.settings().electionTimeoutMs());
  }

  void observe() {
    Pending pending = pending();
    boolean needsFollowers = step.raft().log().waitsForFollowers();
    // The commit may wait for the follower that needs the snapshot. The next leader sends it first.
    boolean isDeadlocked =
        snapshot.isOverdue(
            needsFollowers && step.is(Fact.SNAPSHOT_WAITING) ? pending : null,
            step.nowMs(),
            limitMs());
    reason = isDeadlocked ? Handover.Reason.DEADLOCKED : null;
    // A leader that waits for its last follower is not at fault, and still serves reads.
    boolean isToBlame = pending != null && (!needsFollowers || handover.canAbdicate());
    long limitMs = isStalled || !reachesMajority() ? limitMs() / 2 : limitMs();
    if (entries.isOverdue(isToBlame ? pending : null, step.nowMs(), limitMs)) {
      stall(limitMs);
    } else if (isStalled && hasRecovered(pending)) {
      isStalled = false;
      step.log(
          Level.INFO, "Node %s has caught up with its cluster, and serves again", step.nodeId());
    }
    if (pending != null) {
      step.wakeIn(Step.TICK_MS);
    }
  }

  /** Forgets a stall, because the Raft server has ended. */
  void reset() {
    isStalled = false;
    reason = null;
  }

  private @Nullable Pending pending() {
    RaftView raft = step.raft();
    if (raft.role() != Role.LEADER) {
      return null;
    }
    if (step.view().proposal() != null || raft.log().lastIndex() <= step.view().appliedIndex()) {
      return step.view().proposal();
    }
    boolean mayBeLarge = !step.is(Fact.ELECTED) && !isStalled && raft.log().waitsForFollowers();
    return new Pending(raft.term(), step.view().appliedIndex(), mayBeLarge ? INHERITED_BYTES : 0);
  }

  private void stall(long limitMs) {
    if (!isStalled) {
      stalls++;
      step.log(
          Level.WARN,
          "The entries of the leader %s have not committed for %s ms. It steps down if the other"
              + " nodes can elect a leader. Check its disk, and whether its network drops large"
              + " packets",
          step.nodeId(),
          limitMs);
    }
    isStalled = true;
    stalledIndex = step.view().appliedIndex();
    reason = Handover.Reason.STALLED;
  }

  private boolean hasRecovered(@Nullable Pending pending) {
    boolean hasMoved = step.view().appliedIndex() != stalledIndex;
    return step.raft().role() == Role.LEADER
        ? hasMoved || pending == null
        : hasMoved && step.is(Fact.CAUGHT_UP) && reachesMajority();
  }

  private boolean reachesMajority() {
    return step.raft().quorum().isReached(step.view()::reaches);
  }
}
