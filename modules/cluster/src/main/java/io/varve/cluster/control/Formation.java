package io.varve.cluster.control;

import io.varve.cluster.control.Action.Task;
import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.control.Outcome.Reply;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.RaftView;
import io.varve.cluster.model.RaftView.Role;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** Decides when a node bootstraps a cluster, and tracks whether the cluster has formed. */
final class Formation {
  /*
   * The first listed node bootstraps the cluster alone, with the store that it has, and is marked as
   * the founder in the Raft configuration. Any elected node then adds the other nodes, and removes
   * the mark (Membership). No store takes writes before that is committed.
   *
   * A member that has lost its disk looks like a node that was never a member. If it could vote,
   * acknowledged writes might be lost. A node therefore bootstraps only if all other nodes respond
   * that they have no cluster, and otherwise waits until a leader adds it.
   */
  private static final long MIN_PAUSE_MS = 200;
  private static final long MAX_PAUSE_MS = 1_000;

  private final Step step;
  private final ClockVote clock;
  private final Step.Lane server;
  private final Step.Lane lane;

  /** The nodes that had a cluster when they last responded, even if they are no longer listed. */
  private final SequencedSet<String> inCluster;

  private List<String> remembered;
  private @Nullable String obstacle;
  private boolean isForming;
  private boolean isFormed;

  Formation(Step step, ClockVote clock, Step.Lane server) {
    this.step = step;
    this.clock = clock;
    this.server = server;
    this.lane = step.newLane();
    this.remembered = step.settings().awaited();
    this.inCluster = new LinkedHashSet<>(remembered);
  }

  void observe() {
    RaftView.Configuration members = step.raft().configuration();
    isForming = members.founder() != null || (isForming && !members.isCommitted());
    isFormed = !isForming && !step.raft().members().isEmpty();
  }

  boolean isFormed() {
    return isFormed;
  }

  /** Returns {@link NodeStatus#awaited}. */
  @Nullable String awaited(MemberState state) {
    if (!isForming || step.view().listed().size() == 1) {
      return state == MemberState.JOINING && obstacle != null ? obstacle + "." : null;
    }
    List<String> missing =
        step.view().missing().stream()
            .map(Member::id)
            .filter(id -> !id.equals(step.nodeId()))
            .toList();
    return "The cluster is forming, and takes no writes until it could lose a node. It waits for "
        + (missing.isEmpty()
            ? "its members to commit the final configuration."
            : "these nodes to join: " + String.join(", ", missing) + ".");
  }

  /** Takes the next step of a node that knows no members. */
  void join() {
    if (step.raft().role() != Role.NONE) {
      if (step.is(Fact.FOUNDER)) { // its first entry is lost, so it could never commit
        server.repeat(Task.DISCARD_RAFT_LOG, MAX_PAUSE_MS);
      }
    } else if (lane.isDue(Math.clamp(step.nowMs() / 10, MIN_PAUSE_MS, MAX_PAUSE_MS))) {
      // Each node asks, because the other nodes learn its address from that.
      List<Member> listed = step.view().listed();
      lane.start(
          new Action.Survey(
              listed.stream().filter(each -> !each.id().equals(step.nodeId())).toList()),
          outcome -> {
            if (outcome instanceof Outcome.Replies(var replies)
                && step.raft().role() == Role.NONE
                && listed.equals(step.view().listed())) {
              onReplies(replies);
            }
          });
    }
  }

  private void onReplies(List<Reply> replies) {
    clock.observeBeforeJoining(replies);
    for (Reply reply : replies) {
      if (reply.handshake() != null && reply.handshake().isInCluster()) {
        inCluster.add(reply.node().id());
      } else if (reply.problem() == null) {
        inCluster.remove(reply.node().id());
      }
    }
    List<String> found = List.copyOf(inCluster);
    if (step.settings().hasOwnData()) {
      inCluster.removeIf(id -> !step.view().isListed(id));
    } else if (!found.equals(remembered)) {
      // An empty node must never replace that cluster, even after a restart with a shorter list.
      lane.start(
          new Action.RememberCluster(found),
          outcome -> {
            remembered = outcome instanceof Outcome.Done ? found : remembered;
            lane.report("record that other nodes have a cluster", outcome);
          });
      return;
    }
    String before = obstacle;
    obstacle = obstacleIn(replies);
    if (obstacle == null) {
      server.repeat(Task.BOOTSTRAP, 0);
    } else if (!obstacle.equals(before)) {
      step.log(Level.INFO, "%s", obstacle);
    }
  }

  private @Nullable String obstacleIn(List<Reply> replies) {
    boolean isFirst = step.view().listed().getFirst().id().equals(step.nodeId());
    String waiting = "Node " + step.nodeId() + " is waiting to join or bootstrap a cluster. ";
    for (Reply reply : replies) {
      if (reply.handshake() == null && isFirst) {
        return waiting
            + "Cannot reach node %s (%s), and bootstrapping needs all members. Start that node, or check its address; retrying"
                .formatted(reply.node().describe(), reply.problem());
      } else if (reply.handshake() != null && reply.problem() != null) {
        return waiting + reply.problem();
      }
    }
    if (!isFirst) {
      return "Node %s is not a member of a cluster yet, and waits until the leader adds it"
          .formatted(step.nodeId());
    }
    return inCluster.isEmpty()
        ? null
        : ("Node %s does not bootstrap a cluster, because node %s already belongs to one. If this"
               + " node has lost its disk, the leader must add it again. If this node has the right"
               + " store, empty the data directories of the other nodes")
            .formatted(step.nodeId(), inCluster.getFirst());
  }
}
