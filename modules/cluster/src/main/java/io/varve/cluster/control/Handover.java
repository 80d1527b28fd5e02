package io.varve.cluster.control;

import static java.util.Objects.requireNonNull;

import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.RaftView;
import io.varve.cluster.model.ShutdownPhase;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Gives up leadership. The leader hands over to a node that is fitter than itself, so two unfit
 * nodes do not pass the leadership back and forth.
 */
final class Handover {
  /** How many entries a successor may lack. Writes wait until it has them. */
  private static final long MAX_MISSING_ENTRIES = 1_000;

  private static final long RETRY_MS = 200;

  /** How well a node could lead, from the worst to the best. */
  enum Fitness {
    UNABLE,
    STOPPING,
    IMPAIRED,
    FIT
  }

  /** Why a leader gives up, with its own fitness and the warning that it logs. */
  enum Reason {
    STALLED(Fitness.UNABLE, ""),
    DEADLOCKED(
        Fitness.UNABLE,
        "a snapshot for a follower has waited too long for a commit. Check the other followers with"
            + " GET /v1/cluster"),
    REPAIRING(Fitness.UNABLE, ""),
    CLOCK_SKEWED(Fitness.UNABLE, ""),
    NOT_WRITABLE(
        Fitness.UNABLE, "it was elected, but does not accept writes. Check the state of its store"),
    STOPPING(Fitness.STOPPING, ""),
    DISK_FULL(Fitness.IMPAIRED, "its disk is full. Free disk space, or enlarge the volume"),
    FLUSH_BLOCKED(Fitness.IMPAIRED, "it cannot flush its corrupt store");

    private final Fitness fitness;
    private final String warning;

    Reason(Fitness fitness, String warning) {
      this.fitness = fitness;
      this.warning = warning;
    }
  }

  private final Step step;
  private final ClockVote clock;
  private final Step.Lane transfer;

  /** A transfer may hang with the entries that it waits for. */
  private final Step.Lane abdication;

  private final Deque<Event.Transfer> requests = new ArrayDeque<>();

  Handover(Step step, ClockVote clock) {
    this.step = step;
    this.clock = clock;
    this.transfer = step.newLane();
    this.abdication = step.newLane();
  }

  void request(Event.Transfer request) {
    requests.add(request);
  }

  void decide(@Nullable Reason reason) {
    while (transfer.isIdle() && !requests.isEmpty()) {
      serve(requests.remove());
    }
    if (reason == null) {
      return;
    }
    String successor = reason == Reason.DEADLOCKED ? null : successor(reason.fitness);
    if (reason == Reason.STALLED) {
      if (successor != null
          && othersAreAMajority(each -> step.isResponsive(each) || reaches(successor, each))
          && abdication.isDue(Step.TICK_MS)) {
        abdication.start(new Action.Abdicate(step.raft().term(), successor), _ -> {});
      }
    } else if ((successor != null || reason.fitness == Fitness.UNABLE)
        && transfer.isDue(RETRY_MS)) {
      if (!reason.warning.isEmpty()) {
        step.log(
            Level.WARN,
            "Node %s gives up its leadership, because %s",
            step.nodeId(),
            reason.warning);
      }
      transfer.start(
          new Action.Transfer(step.raft().term(), successor),
          outcome -> transfer.report("transfer leadership", outcome));
    }
  }

  /** Whether the other nodes could elect a leader without this node. */
  boolean canAbdicate() {
    return othersAreAMajority(step::isResponsive) && successor(Fitness.UNABLE) != null;
  }

  private boolean othersAreAMajority(Predicate<String> isUp) {
    return step.raft().quorum().isReached(each -> !each.equals(step.memberId()) && isUp.test(each));
  }

  /** A member that this leader cannot reach may still vote for the successor. */
  private boolean reaches(String successor, String member) {
    Handshake reported = step.view().handshakeOf(successor);
    return reported != null && !reported.linkProblems().containsKey(Member.idOf(member));
  }

  /** Returns the fittest follower above {@code own}, and among equals the longest log; or null. */
  private @Nullable String successor(Fitness own) {
    return step.raft().members().stream()
        .filter(each -> fitnessOf(each).compareTo(own) > 0)
        .max(
            Comparator.comparing(this::fitnessOf)
                .thenComparingLong(
                    each -> requireNonNull(step.raft().followers().get(each)).matchIndex()))
        .orElse(null);
  }

  private Fitness fitnessOf(String member) {
    if (!step.raft().followers().containsKey(member)
        || !step.isResponsive(member)
        || obstacle(member) != null) {
      return Fitness.UNABLE;
    }
    Handshake other = step.view().handshakeOf(member);
    if (other == null) {
      return Fitness.STOPPING; // it may have stopped a moment ago
    } else if (!other.memberId().equals(member)
        || other.state() == MemberState.LAGGING
        || (other.isClockSkewed() && !clock.isSkewed())) {
      return Fitness.UNABLE;
    } else if (other.shutdownPhase() != ShutdownPhase.RUNNING) {
      return Fitness.STOPPING;
    }
    return other.state() == MemberState.DISK_FULL ? Fitness.IMPAIRED : Fitness.FIT;
  }

  /** Returns why not even an operator can make a member the leader, or null. */
  private @Nullable Outcome obstacle(String member) {
    RaftView.Follower follower = step.raft().followers().get(member);
    if (follower != null && follower.missingEntries() > MAX_MISSING_ENTRIES) {
      return Step.refusal(
          "Node %s is %s Raft entries behind the leader; the limit for a transfer is %s. Try again"
              + " when it has caught up.",
          Member.idOf(member), follower.missingEntries(), MAX_MISSING_ENTRIES);
    }
    Handshake other = step.view().handshakeOf(member);
    return other != null && other.state() != null && other.state().isOutOfService()
        ? Step.refusal(
            "Node %s is %s. Try again when it is a follower.", other.nodeId(), other.state())
        : null;
  }

  private void serve(Event.Transfer request) {
    String nodeId = request.nodeId();
    String successor = nodeId == null ? successor(Fitness.UNABLE) : step.raft().memberIdOf(nodeId);
    Outcome refusal = null;
    if (!step.is(Fact.WRITABLE)) {
      refusal = Membership.notLeader();
    } else if (nodeId != null) {
      refusal = successor == null ? Membership.noSuchMember() : obstacle(successor);
    }
    if (refusal == null) {
      transfer.start(
          new Action.Transfer(step.raft().term(), successor),
          outcome -> step.respond(request, outcome));
    } else {
      step.respond(request, refusal);
    }
  }
}
