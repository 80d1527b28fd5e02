package io.varve.cluster.control;

import static java.util.Objects.requireNonNull;

import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.Quorum;
import io.varve.cluster.model.RaftView;
import io.varve.cluster.model.ShutdownPhase;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** Delays the stop of this node while the cluster has no majority without it. */
final class ShutdownGuard {
  /*
   * Two nodes that are told to stop at once must not each count on the other. So a node enters
   * STOPPING before it asks the others, and counts none that is STOPPING. Of two nodes, the one
   * that asks later sees the phase of the other, as in Dekker's algorithm. A node that finds too
   * few returns to WAITING, where it counts again, and retries after a random time. A leader announces
   * the removal of a member in the same way before it asks (Membership).
   */

  private static final long MIN_PAUSE_MS = 200;
  private static final long MAX_PAUSE_MS = 700;

  /**
   * How many election timeouts a node waits that keeps no cluster alive. An election is shorter.
   */
  private static final int GIVE_UP_TIMEOUTS = 6;

  /**
   * The leader may need the vote of an unlisted node to remove it, and that node will not return.
   */
  private static final long MIN_UNLISTED_TIMEOUT_MS = 60_000;

  private static final Set<MemberState> VOTING =
      EnumSet.of(MemberState.LEADER, MemberState.FOLLOWER, MemberState.DISK_FULL);

  private final Step step;
  private final RemovalDetector removal;
  private final RandomGenerator random;
  private final Step.Lane lane;
  private ShutdownPhase phase = ShutdownPhase.RUNNING;
  private Event.@Nullable Stop request;
  private String removing = "";

  /** The voters as last seen, which a restart of the Raft server does not change. */
  private Quorum quorum = Quorum.of(List.of());

  private long timeoutMs;
  private long requestedMs;
  private long neededMs;
  private long pauseMs;

  ShutdownGuard(Step step, RemovalDetector removal, RandomGenerator random) {
    this.step = step;
    this.removal = removal;
    this.random = random;
    this.lane = step.newLane();
  }

  ShutdownPhase phase() {
    return phase;
  }

  String removing() {
    return removing;
  }

  void setRemoving(String member) {
    removing = member;
  }

  void request(Event.Stop stop) {
    if (phase != ShutdownPhase.RUNNING) { // the other nodes must not count on this node again
      step.respond(stop, new Outcome.Done());
      return;
    }
    request = stop;
    requestedMs = step.nowMs();
    neededMs = requestedMs;
    timeoutMs =
        Math.max(
            stop.timeoutMs(), step.view().isListed(step.memberId()) ? 0 : MIN_UNLISTED_TIMEOUT_MS);
    if (timeoutMs == 0) {
      release();
    }
  }

  void decide(boolean hasLeader) {
    rememberVoters();
    if (request != null && lane.isDue(pauseMs)) {
      // A listed node that is no member may be receiving its copy of the store.
      List<Member> nodes =
          new ArrayList<>(phase == ShutdownPhase.RUNNING ? List.of() : step.view().missing());
      nodes.addAll(step.view().reachable());
      phase = ShutdownPhase.STOPPING;
      lane.start(new Action.Survey(nodes), outcome -> onReplies(outcome, hasLeader));
    }
  }

  private void onReplies(Outcome outcome, boolean hasLeader) {
    List<Handshake> others = outcome.handshakes();
    if (hasLeader
        && !removal.isRemovedForLeader(others)
        && others.stream().anyMatch(other -> other.shutdownPhase() == ShutdownPhase.RUNNING)) {
      neededMs = step.nowMs();
    }
    if (isDispensable(others)) {
      release();
    } else if (step.nowMs() - neededMs >= GIVE_UP_TIMEOUTS * step.settings().electionTimeoutMs()) {
      step.log(
          Level.INFO,
          "Node %s stops without waiting for a majority: it was removed, the cluster has no leader,"
              + " or all nodes are stopping",
          step.nodeId());
      release();
    } else if (step.nowMs() - requestedMs >= timeoutMs) {
      step.log(
          Level.WARN,
          "Node %s stops after waiting %s s (varve.cluster.stop-timeout), and the cluster loses its"
              + " majority. Writes fail until more members are running",
          step.nodeId(),
          timeoutMs / 1000);
      release();
    } else {
      pause();
    }
  }

  private void pause() {
    if (pauseMs == 0) {
      step.log(
          Level.WARN,
          "The cluster would have no majority without this node. Node %s delays its shutdown until"
              + " more members are ready, for at most %s s (varve.cluster.stop-timeout). Start the"
              + " members that are down",
          step.nodeId(),
          timeoutMs / 1000);
    }
    phase = ShutdownPhase.WAITING;
    pauseMs = random.nextLong(MIN_PAUSE_MS, MAX_PAUSE_MS);
  }

  private void rememberVoters() {
    quorum = step.raft().role() == RaftView.Role.UNKNOWN ? quorum : step.raft().quorum();
  }

  /** Whether the members need no vote of this node, both as it and as the leader knows them. */
  private boolean isDispensable(List<Handshake> others) {
    rememberVoters();
    List<String> staying =
        others.stream()
            .filter(
                other ->
                    other.shutdownPhase() != ShutdownPhase.STOPPING
                        && VOTING.contains(other.state()))
            .map(Handshake::memberId)
            .toList();
    return survives(quorum, removing, staying)
        && others.stream()
            .filter(other -> other.state() == MemberState.LEADER)
            .allMatch(leader -> survives(Quorum.of(leader.members()), leader.removing(), staying));
  }

  private boolean survives(Quorum members, String removed, List<String> staying) {
    return !members.voters().contains(step.memberId())
        || members.voters().size() == 1
        || (members.isReached(staying::contains)
            && members.without(removed).isReached(staying::contains));
  }

  private void release() {
    phase = ShutdownPhase.STOPPING;
    step.respond(requireNonNull(request), new Outcome.Done());
    request = null;
  }
}
