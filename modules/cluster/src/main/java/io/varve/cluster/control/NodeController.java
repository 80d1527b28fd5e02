package io.varve.cluster.control;

import io.varve.cluster.control.Action.Task;
import io.varve.cluster.control.Handover.Reason;
import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.RaftView.Health;
import io.varve.cluster.model.RaftView.Role;
import io.varve.cluster.model.ShutdownPhase;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Makes all decisions of a node: its state, forming, membership, elections, handover, repair and
 * shutdown (see docs/internals/cluster.md). The same steps with the same seed give the same
 * results. Not thread-safe.
 *
 * <p>The controller sees only samples, so no acknowledged write depends on it. {@code
 * ReplicatedStore} checks the term again when the store begins to lead, and for each entry.
 */
public final class NodeController {
  /**
   * The pause between restarts, because a node whose disk is full fails again at the next entry.
   */
  private static final long RESTART_PAUSE_MS = 2_000;

  /** How long the Raft server may take to stop or restart before the node counts as hung. */
  private static final long RESTART_TIMEOUT_MS = 60_000;

  /** How long an elected node keeps its term after its store has refused to take writes. */
  private static final long ELECTED_TIMEOUT_MS = 400;

  private static final long LEADERLESS_MS = 10_000;

  private final Step step;

  /** The actions that start, stop or replace the Raft server. */
  private final Step.Lane server;

  private final Step.Lane leading;
  private final ClockVote clock;
  private final Formation formation;
  private final Membership membership;
  private final Handover handover;
  private final StallDetector stall;
  private final ElectionTimer elections;
  private final RemovalDetector removal;
  private final ShutdownGuard shutdown;
  private final Repair repair;
  private final Maintenance maintenance;

  private MemberState state = MemberState.STARTING;
  private long enteredMs;
  private long restartAtMs;
  private long restartReportedMs;
  private long ledTerm = -1;
  private long ledMs;
  private boolean hasLeft;
  private boolean isClosed;

  /**
   * The output of a step.
   *
   * @param status must be visible to other nodes before any of the actions starts
   * @param delayMs the longest time until the next step
   */
  public record Result(NodeStatus status, List<Action> actions, long delayMs) {}

  /** Creates the controller of a process; {@code first} is the view at its start. */
  public NodeController(ControlSettings settings, NodeView first, RandomGenerator random) {
    step = new Step(settings, first);
    server = step.newLane();
    leading = step.newLane();
    clock = new ClockVote(step);
    formation = new Formation(step, clock, server);

    handover = new Handover(step, clock);
    stall = new StallDetector(step, handover);
    elections = new ElectionTimer(step);
    removal = new RemovalDetector(step);
    shutdown = new ShutdownGuard(step, removal, random);
    membership = new Membership(step, shutdown);
    repair = new Repair(step, server);
    maintenance = new Maintenance(step);
  }

  /**
   * Handles an event. {@link Event.Close} must be the last event.
   *
   * @param view sampled after the event has happened
   * @param nowMs the time since the start of the process, by a clock that does not step
   */
  public Result step(Event event, NodeView view, long nowMs) {
    step.begin(view, nowMs);
    switch (event) {
      case Event.Tick _ -> {}
      case Event.Completed completed -> step.complete(completed);
      case Event.Add add -> membership.request(add);
      case Event.Remove remove -> membership.request(remove);
      case Event.Transfer transfer -> handover.request(transfer);
      case Event.Stop stop -> shutdown.request(stop);
      case Event.Close _ -> isClosed = true;
    }
    observe();
    MemberState next = nextState();
    if (next != state) {
      step.log(Level.DEBUG, "The state of this node has changed from %s to %s", state, next);
      state = next;
      enteredMs = nowMs;
    }
    if (!isClosed) {
      act();
    }
    return step.end(status());
  }

  private boolean isRunning() {
    return step.raft().health() == Health.RUNNING && step.raft().role() != Role.UNKNOWN;
  }

  private void observe() {
    if (isRunning()) {
      formation.observe();
      clock.observe();
      removal.observe();
      stall.observe();
    } else if (step.raft().health() != Health.RUNNING) {
      stall.reset();
    }
  }

  /** Returns the first state that applies. */
  private MemberState nextState() {
    if (isClosed) {
      return MemberState.CLOSED;
    } else if (step.is(Fact.DIVERGED)) {
      return MemberState.DIVERGED;
    } else if (maintenance.isDuplicate()) {
      return MemberState.DUPLICATE;
    } else if (step.raft().health() != Health.RUNNING
        && (server.isIdle() || state == MemberState.FAILED)) {
      return MemberState.FAILED;
    } else if (step.is(Fact.QUARANTINED)) {
      return MemberState.REPAIRING;
    } else if (stall.isStalled()) {
      return MemberState.STALLED;
    }
    return isRunning() ? role() : MemberState.STARTING;
  }

  private MemberState role() {
    if (step.raft().members().isEmpty()) {
      return MemberState.JOINING;
    } else if (step.is(Fact.WRITABLE)) {
      return MemberState.LEADER;
    } else if (step.is(Fact.ELECTED)) {
      return MemberState.ELECTED;
    } else if (removal.isRemoved()) {
      return MemberState.REMOVED;
    } else if (!hasLeader()) {
      return MemberState.CANDIDATE;
    } else if (step.is(Fact.LAGGING)) {
      return MemberState.LAGGING;
    }
    return step.is(Fact.DISK_FULL) ? MemberState.DISK_FULL : MemberState.FOLLOWER;
  }

  /** Whether this node knows a node that takes writes. */
  private boolean hasLeader() {
    String leader = step.raft().leader();
    return leader != null
        && formation.isFormed()
        && step.raft().quorum().voters().contains(leader)
        && (step.is(Fact.WRITABLE) || !leader.equals(step.memberId()));
  }

  private boolean hasLasted(long ms) {
    return step.nowMs() - enteredMs >= ms;
  }

  private void act() {
    switch (state) {
      case DUPLICATE, DIVERGED -> leave();
      case FAILED -> restart();
      case JOINING -> formation.join();
      case ELECTED -> lead();
      case CANDIDATE -> {
        if (hasLasted(LEADERLESS_MS)) {
          membership.warnOfLostMembers();
        }
      }
      case STARTING, LEADER, FOLLOWER, LAGGING, DISK_FULL, REMOVED, STALLED, REPAIRING, CLOSED -> {}
    }
    shutdown.decide(hasLeader());
    membership.decide(state);
    handover.decide(isRunning() && !hasLeft ? reasonToHandOver() : null);
    if (!hasLeft) {
      repair.decide(!step.is(Fact.WRITABLE) || hasLasted(stall.limitMs()));
    }
    if (!hasLeft && isRunning()) {
      removal.decide(server);
      elections.decide(step.isMember() && formation.isFormed() && !removal.areElectionsPaused());
      maintenance.decide(state);
    }
    if (state != MemberState.LEADER && state != MemberState.FOLLOWER) {
      step.wakeIn(Step.TICK_MS);
    }
  }

  /** Leaves the cluster until the next start. Two processes with one id could vote twice. */
  private void leave() {
    if (!hasLeft && server.isIdle()) {
      hasLeft = true;
      server.repeat(Task.LEAVE, 0);
    }
  }

  private void restart() {
    Health health = step.raft().health();
    if (health != Health.CLOSING && server.isIdle() && step.nowMs() >= restartAtMs) {
      if (health == Health.FAILED && !removal.isRemoved()) {
        step.log(
            Level.WARN,
            "The Raft server of node %s has failed, and is restarted to rejoin the cluster. The"
                + " cause is a disk or store error logged above, or a long pause of the process",
            step.nodeId());
      }
      restartAtMs = step.nowMs() + RESTART_PAUSE_MS;
      server.repeat(Task.RESTART_SERVER, 0);
    } else if (isRestartOverdue() && step.nowMs() - restartReportedMs >= RESTART_TIMEOUT_MS) {
      restartReportedMs = step.nowMs();
      step.log(
          Level.ERROR,
          "The Raft server of node %s has not restarted within %s s. The liveness probe"
              + " fails until the process is restarted. Check the disk of varve.cluster.dir. If the"
              + " disk responds, take a thread dump, and report this error",
          step.nodeId(),
          RESTART_TIMEOUT_MS / 1000);
    }
  }

  /** Whether one stop or start hangs. A restart that fails and is repeated does not count. */
  private boolean isRestartOverdue() {
    return state == MemberState.FAILED
        && hasLasted(RESTART_TIMEOUT_MS)
        && step.nowMs() - restartAtMs >= RESTART_TIMEOUT_MS;
  }

  /** Lets the store take writes, once in each term. */
  private void lead() {
    boolean hasGoodClock = clock.mayLead(hasLasted(stall.limitMs()));
    if (formation.isFormed() && hasGoodClock && ledTerm != step.raft().term() && leading.isIdle()) {
      ledTerm = step.raft().term();
      ledMs = step.nowMs();
      leading.start(new Action.Lead(ledTerm), outcome -> leading.report("accept writes", outcome));
    }
  }

  /** Returns why this node should not lead, or null. */
  private @Nullable Reason reasonToHandOver() {
    if (stall.reason() != null || !step.is(Fact.ELECTED)) {
      return stall.reason();
    } else if (state == MemberState.REPAIRING) {
      return Reason.REPAIRING;
    } else if (!formation.isFormed()) {
      return null;
    } else if (clock.isSkewed()) {
      return Reason.CLOCK_SKEWED;
    } else if (state != MemberState.LEADER) {
      return state == MemberState.ELECTED && hasFailedToLead() ? Reason.NOT_WRITABLE : null;
    } else if (shutdown.phase() == ShutdownPhase.WAITING) {
      return Reason.STOPPING; // this node may be killed, and may have an outdated members file
    } else if (step.is(Fact.DISK_FULL)) {
      return Reason.DISK_FULL;
    }
    // The store forgets its damage when it is reopened, so the damage must be recorded first.
    boolean isBlocked = step.is(Fact.FLUSH_BLOCKED) && step.is(Fact.NEEDS_REPAIR);
    return isBlocked ? Reason.FLUSH_BLOCKED : null;
  }

  private boolean hasFailedToLead() {
    return hasLasted(ELECTED_TIMEOUT_MS)
        && (leading.isIdle()
            ? ledTerm == step.raft().term()
            : step.nowMs() - ledMs >= stall.limitMs());
  }

  private NodeStatus status() {
    boolean isServing =
        state == MemberState.LEADER
            || state == MemberState.FOLLOWER
            || state == MemberState.DISK_FULL;
    boolean couldLead =
        state == MemberState.FOLLOWER
            && shutdown.phase() == ShutdownPhase.RUNNING
            && !clock.isSkewed();
    return new NodeStatus(
        state,
        shutdown.phase(),
        formation.isFormed(),
        isServing && step.isMember(),
        formation.awaited(state),
        elections.lostTerm(),
        couldLead,
        stall.stalls(),
        shutdown.removing(),
        maintenance.isIdle(),
        clock.isSkewed(),
        isRestartOverdue());
  }
}
