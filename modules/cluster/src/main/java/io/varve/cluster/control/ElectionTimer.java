package io.varve.cluster.control;

import io.varve.cluster.control.NodeView.Peer;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.Quorum;
import io.varve.cluster.model.RaftView;
import io.varve.cluster.model.RaftView.Role;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.slf4j.event.Level;

/**
 * Starts an election when the leader has been silent for one election timeout, or at once when its
 * port refuses connections. The timer of Ratis, which takes up to four timeouts, covers all other
 * cases.
 */
final class ElectionTimer {
  /*
   * Ratis can be told to start an election only without a pre-vote, so this class holds its own
   * pre-vote (Ongaro's dissertation, 9.6): a majority must have lost the leader, each node by its
   * own observation. Only the node with the highest rank then stands, so the vote is not split.
   *
   * A wrong suspicion costs an election, but never safety. The election is Raft's, and the read
   * lease does not rely on the election timeout; see LeaseExpiryWait.
   */

  private static final long RETRY_MS = 25;
  private static final long NO_TERM = -1;

  /** How long the last requests of a leader may still be handled after its process has ended. */
  private static final long DRAIN_MS = 100;

  private final Step step;
  private final Step.Lane question;
  private final Step.Lane vote;
  private final long timeoutMs;

  /** How long a node has to respond. A heartbeat is due after twice that time. */
  private final long responseMs;

  private long suspectedTerm = NO_TERM;
  private long responseDueMs;
  private long trustedUntilMs;

  ElectionTimer(Step step) {
    this.step = step;
    this.question = step.newLane();
    this.vote = step.newLane();
    this.timeoutMs = step.settings().electionTimeoutMs();
    this.responseMs = timeoutMs / 4;
  }

  /** Returns {@link NodeStatus#lostTerm}. */
  long lostTerm() {
    RaftView raft = step.raft();
    boolean isLost =
        raft.role() == Role.FOLLOWER
            && raft.term() == suspectedTerm
            && step.nowMs() >= responseDueMs
            && raft.leaderSilentMs() >= (isRefusing() ? RETRY_MS : timeoutMs);
    return isLost ? suspectedTerm : NO_TERM;
  }

  void decide(boolean mayCampaign) {
    String leader = step.raft().leader();
    if (leader == null || step.raft().role() != Role.FOLLOWER) {
      suspectedTerm = NO_TERM;
      return;
    }
    long untilQuestionMs =
        isRefusing()
            ? 0
            : Math.max(
                trustedUntilMs - step.nowMs(),
                timeoutMs - responseMs - step.raft().leaderSilentMs());
    if (untilQuestionMs > 0) {
      suspectedTerm = NO_TERM;
      step.wakeIn(untilQuestionMs);
      return;
    }
    long term = step.raft().term();
    step.wakeIn(step.isMember() ? RETRY_MS : Step.IDLE_TICK_MS);
    ask(leader, term);
    if (mayCampaign && lostTerm() == term && vote.isDue(RETRY_MS)) {
      vote.start(
          new Action.PreVote(term, step.raft().quorum().without(leader).current(), responseMs),
          outcome -> onPreVotes(leader, term, outcome));
    }
  }

  /** The heartbeats may be stuck behind a large entry, or this process may have been paused. */
  private void ask(String leader, long term) {
    if (suspectedTerm != term) {
      suspectedTerm = term;
      responseDueMs = step.nowMs() + responseMs;
    }
    if (question.isDue(RETRY_MS)) {
      question.start(
          new Action.PreVote(term, List.of(leader), timeoutMs),
          outcome -> {
            if (outcome instanceof Outcome.Ranks(var ranks)
                && ranks.containsValue(NodeStatus.LEADING)) {
              suspectedTerm = NO_TERM;
              trustedUntilMs = step.nowMs() + responseMs;
            } else if (suspectedTerm == term) {
              responseDueMs = step.nowMs();
            }
          });
    }
  }

  /** Whether the leader's port refuses connections, and no request has come since it began to. */
  private boolean isRefusing() {
    String leader = step.raft().leader();
    Peer peer = leader == null ? null : step.view().peers().get(leader);
    return peer != null
        && peer.refusingMs() >= 0
        && step.raft().leaderSilentMs() + DRAIN_MS >= peer.refusingMs();
  }

  private void onPreVotes(String leader, long term, Outcome outcome) {
    if (outcome instanceof Outcome.Ranks(var ranks)
        && lostTerm() == term
        && wins(step.memberId(), ranks, step.raft().quorum())) {
      step.log(
          Level.INFO,
          "Starting an election, because a majority has lost the leader %s of term %s: %s",
          Member.idOf(leader),
          term,
          step.raft().leaderSilentMs() < timeoutMs
              ? "its port refuses connections"
              : "it is silent");
      vote.start(new Action.Campaign(term), _ -> {});
    }
  }

  /** Whether a majority has lost the leader, and {@code self} ranks highest. */
  static boolean wins(String self, Map<String, Long> ranks, Quorum quorum) {
    ToLongFunction<String> rank = each -> ranks.getOrDefault(each, NodeStatus.REFUSED);
    Comparator<String> order = Comparator.comparingLong(rank).thenComparing(each -> each);
    return rank.applyAsLong(self) > 0
        && quorum.isReached(each -> rank.applyAsLong(each) >= 0)
        && Collections.max(ranks.keySet(), order).equals(self);
  }
}
