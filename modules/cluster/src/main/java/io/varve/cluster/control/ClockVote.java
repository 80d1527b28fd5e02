package io.varve.cluster.control;

import io.varve.cluster.control.Outcome.Reply;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Quorum;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.event.Level;

/**
 * Compares the clock of this node with the other clocks. Decides whether the node may lead, and
 * follows a step of the system clock that a majority confirms.
 */
final class ClockVote {
  /*
   * The clock of a store does not step, so it goes wrong only while the node does not run: it was
   * started with a wrong system clock, or suspended. The node must be elected after that. So a
   * comparison at each election comes before any commit with a wrong time. The periodic comparison
   * finds drift.
   *
   * In a tie, neither the earlier nor the later clock is safe. A late clock ends the leases that
   * exist; an early clock writes deadlines that end too soon under the next leader. So only a clock
   * that a majority has confirmed since its start may lead then.
   */

  /**
   * The smallest offset that is corrected by a step. Smaller offsets are corrected by slewing the
   * clock.
   */
  private static final long MIN_STEP_MS = 1_000;

  /**
   * A node confirms a step if the step removes all but this fraction of the difference between its
   * clock and this node's clock.
   */
  private static final long STEP_PER_REMAINDER = 4;

  /** How long a handshake may count as the latest handshake of a member. */
  private static final long MAX_HANDSHAKE_AGE_MS = 3_000;

  private static final long JOINING_INTERVAL_MS = 5_000;

  private final Step step;
  private final Step.Lane lane;
  private boolean isSkewed;

  /** Whether the last comparison that a majority decided was in favor of this clock. */
  private boolean isConfirmed;

  private long comparedMs;

  ClockVote(Step step) {
    this.step = step;
    this.lane = step.newLane();
  }

  boolean isSkewed() {
    return isSkewed;
  }

  /**
   * Whether the clock is good. A node that {@code hasWaited} for a majority keeps its last result.
   */
  boolean mayLead(boolean hasWaited) {
    return !isSkewed
        && lane.isIdle()
        && (hasWaited
            || step.handshakes().size() + 1 >= Quorum.majorityOf(step.raft().members().size()));
  }

  void observe() {
    compare(step.raft().members().size(), step.handshakes().stream());
  }

  /** A node without members could otherwise be refused for a clock that has been corrected. */
  void observeBeforeJoining(List<Reply> replies) {
    if (step.nowMs() - comparedMs >= JOINING_INTERVAL_MS) {
      comparedMs = step.nowMs();
      compare(replies.size() + 1, replies.stream().map(Reply::handshake).filter(Objects::nonNull));
    }
  }

  private void compare(int members, Stream<Handshake> others) {
    List<Long> aheadMs = others.map(Handshake::aheadMs).toList();
    int needed = Quorum.majorityOf(members) - 1;
    if (members == 0 || aheadMs.size() < needed || !lane.isDue(MAX_HANDSHAKE_AGE_MS)) {
      return;
    }
    long offsetMs = step.view().clockOffsetMs();
    if (Math.abs(offsetMs) > MIN_STEP_MS && confirmsStep(aheadMs, needed, offsetMs)) {
      step.log(
          Level.INFO,
          "A majority of the cluster confirms the system clock; the store's clock steps by %s ms",
          offsetMs);
      lane.start(
          new Action.StepClock(offsetMs),
          outcome -> {
            isConfirmed = outcome instanceof Outcome.Done;
            isSkewed = !isConfirmed;
          });
      return;
    }
    long agreeing = aheadMs.stream().filter(ClockVote::agrees).count();
    boolean isOutvoted = aheadMs.size() - agreeing > needed;
    isConfirmed = agreeing >= needed || (isConfirmed && !isOutvoted);
    if (!isConfirmed && !isSkewed) {
      step.log(
          Level.WARN,
          "The clock of this node is more than 10 s away from the clocks of other nodes, which are"
              + " ahead by %s ms. Node %s cannot be the leader until a majority agrees with its"
              + " clock. Synchronize the system clocks with NTP",
          aheadMs,
          step.nodeId());
    }
    isSkewed = !isConfirmed;
  }

  /**
   * Whether a majority agrees with the system clock, and no majority agrees with the store's clock.
   */
  private static boolean confirmsStep(List<Long> aheadMs, int needed, long offsetMs) {
    long forSystem = aheadMs.stream().filter(ms -> confirms(ms, offsetMs)).count();
    long forStore = aheadMs.stream().filter(ms -> agrees(ms) && !confirms(ms, offsetMs)).count();
    return forSystem >= needed && forStore < needed;
  }

  private static boolean confirms(long aheadMs, long offsetMs) {
    long remainderMs = aheadMs - offsetMs;
    return agrees(remainderMs) && Math.abs(remainderMs) <= Math.abs(offsetMs) / STEP_PER_REMAINDER;
  }

  private static boolean agrees(long aheadMs) {
    return Math.abs(aheadMs) <= Handshake.MAX_CLOCK_SKEW_MS;
  }
}
