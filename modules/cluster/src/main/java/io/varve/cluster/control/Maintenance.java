package io.varve.cluster.control;

import io.varve.cluster.control.Action.Task;
import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.model.MemberState;
import java.util.EnumMap;
import java.util.Map;

/** Schedules the periodic tasks of a node. They run less often while nothing changes. */
final class Maintenance {
  private static final long SECOND_MS = 1_000;

  /**
   * How long after a change the checks keep their short intervals, and their interval after that.
   */
  private static final long SETTLE_MS = 30_000;

  private final Step step;
  private final Map<Task, Step.Lane> lanes = new EnumMap<>(Task.class);
  private long unsettledMs;
  private long commitIndex;
  private long writtenMs;
  private boolean isDuplicate;

  Maintenance(Step step) {
    this.step = step;
  }

  /** Whether another process runs as this node, and the other nodes reach that process. */
  boolean isDuplicate() {
    return isDuplicate;
  }

  /** Returns {@link NodeStatus#isIdle}. */
  boolean isIdle() {
    return step.nowMs() - Math.max(writtenMs, unsettledMs) >= SETTLE_MS;
  }

  private boolean isAnyHeartbeatLate() {
    long limitMs = step.settings().electionTimeoutMs() * 3 / 4;
    return step.raft().leaderSilentMs() >= limitMs
        || step.raft().followers().values().stream().anyMatch(each -> each.silentMs() >= limitMs);
  }

  void decide(MemberState state) {
    boolean isServing = state == MemberState.LEADER || state == MemberState.FOLLOWER;
    if (!isServing
        || isAnyHeartbeatLate()
        || step.handshakes().size() < step.view().peers().size()
        || step.handshakes().stream().anyMatch(other -> !other.linkProblems().isEmpty())) {
      unsettledMs = step.nowMs();
    }
    if (commitIndex != step.raft().log().commitIndex()) {
      commitIndex = step.raft().log().commitIndex();
      writtenMs = step.nowMs();
    }
    if (lane(Task.FIND_DUPLICATE).isDue(interval(5 * SECOND_MS, unsettledMs))) {
      lane(Task.FIND_DUPLICATE)
          .start(
              Task.FIND_DUPLICATE, outcome -> isDuplicate |= outcome instanceof Outcome.Duplicate);
    }
    repeat(Task.RELOAD_MEMBERS, SECOND_MS / 2, step.settings().hasMembersFile());
    repeat(Task.CHECK_LINKS, interval(2 * SECOND_MS, unsettledMs), true);
    // A new address restarts the Raft server, which would break the copy that a new node receives.
    repeat(Task.LOCATE_MEMBERS, interval(SECOND_MS, unsettledMs), step.isMember());
    repeat(Task.TRIM_LOG, interval(SECOND_MS, Math.max(writtenMs, unsettledMs)), commitIndex >= 0);
    repeat(Task.CHECK_STORE, isIdle() ? 10 * SECOND_MS : SECOND_MS, true);
    repeat(Task.FORGET_BOOTSTRAP, SECOND_MS, isServing && step.is(Fact.FOUNDER));
    repeat(
        Task.RAISE_SAFE_POINT,
        10 * SECOND_MS,
        state == MemberState.LEADER && step.nowMs() >= 10 * SECOND_MS);
    repeat(
        Task.COMPARE_STORES,
        SECOND_MS,
        state == MemberState.LEADER
            && step.is(Fact.COMPARISON_DUE)
            && step.raft().members().size() > 1);
  }

  private long interval(long shortMs, long changedMs) {
    return step.nowMs() - changedMs < SETTLE_MS ? shortMs : SETTLE_MS;
  }

  private void repeat(Task task, long pauseMs, boolean isWanted) {
    if (isWanted) {
      lane(task).repeat(task, pauseMs);
    }
  }

  private Step.Lane lane(Task task) {
    return lanes.computeIfAbsent(task, _ -> step.newLane());
  }
}
