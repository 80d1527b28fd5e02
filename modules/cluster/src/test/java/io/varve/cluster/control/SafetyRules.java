package io.varve.cluster.control;

import static java.util.Objects.requireNonNull;

import io.varve.cluster.control.ModelLog.Members;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.ShutdownPhase;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The rules that a {@link ClusterSimulation} checks at each step. The Raft model checks two more.
 */
final class SafetyRules {
  /** How long a node may act on its knowledge from before a fault. */
  private static final long NOTICE_MS = 4_000;

  private final ClusterSimulation world;
  private final Map<Long, String> writers = new HashMap<>();

  /** The nodes that the operator has removed or unlisted since the cluster was last complete. */
  final Set<String> dismissed = new HashSet<>();

  /** When the last fault began or ended. */
  long disturbedMs = -NOTICE_MS;

  SafetyRules(ClusterSimulation world) {
    this.world = world;
  }

  void checkStep(SimulatedProcess process) {
    ModelServer server = process.node.server;
    if (process.isWritable() && !server.id.equals(writers.get(server.term))) {
      Violation.check(
          world.network.committed.members.founder() == null
              && (!writers.isEmpty()
                  || world.listed.stream()
                      .allMatch(each -> world.node(each.id()).server.isVoter())),
          "no write while forming");
      Violation.check(writers.put(server.term, server.id) == null, "one writable store per term");
    }
    Violation.check(!process.status.isReady() || server.isVoter(), "only a member is ready");
    Violation.check(
        !process.isReleased || process.status.shutdownPhase() == ShutdownPhase.STOPPING,
        "no node counts on a node that has begun to stop");
    server.shutdowns = isCalm() && !process.isToldToStop ? server.shutdowns : 0;
    Violation.check(
        server.shutdowns <= 2 || !world.nodes.stream().anyMatch(SimulatedNode::isWritable),
        "a removed node stops asking for votes");
  }

  /** Checks a node that stops before its timeout. */
  void checkStop(SimulatedNode node) {
    for (SimulatedNode leader : world.nodes) {
      Members members = leader.server.log.members;
      if (leader.isWritable()
          && isCalm()
          && members.agree(this::stays)
          && members.voters().stream().anyMatch(this::isWanted)) {
        Violation.check(
            members.agree(id -> stays(id) && !id.equals(node.server.id)),
            "no voluntary stop costs the majority");
      }
    }
  }

  void checkRemoval(SimulatedProcess leader, String removed) {
    Violation.check(
        dismissed.contains(Member.idOf(removed)) || !world.node(removed).server.id.equals(removed),
        "no member is removed unasked");
    List<String> rest =
        leader.node.server.log.members.current().stream()
            .filter(id -> !id.equals(removed))
            .toList();
    Violation.check(
        !isCalm()
            || !leader.node.server.log.members.agree(this::stays)
            || new Members(rest, List.of(), null).agree(this::stays),
        "no removal costs the majority");
  }

  private boolean isCalm() {
    return world.network.nowMs - disturbedMs >= NOTICE_MS
        && world.network.cuts.isEmpty()
        && world.nodes.stream().noneMatch(node -> node.server.isDiskHanging);
  }

  private boolean stays(String id) {
    SimulatedNode node = world.node(id);
    return node.server.id.equals(id) && node.process != null && !node.process.isReleased;
  }

  private boolean isWanted(String id) {
    return stays(id) && !requireNonNull(world.node(id).process).isToldToStop;
  }
}
