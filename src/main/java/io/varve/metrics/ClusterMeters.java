package io.varve.metrics;

import static io.varve.metrics.Meters.MS_PER_SECOND;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.cluster.ClusterNode;
import io.varve.cluster.model.ClusterStatus;
import io.varve.cluster.model.ClusterStatus.MemberStatus;
import io.varve.cluster.model.MemberState;
import java.util.Objects;

/** Meters of the cluster of this node, as far as the node knows its state. */
public record ClusterMeters(ClusterNode node) implements MeterBinder {

  @Override
  public void bindTo(MeterRegistry registry) {
    var meters = new Meters(registry);
    meters.gauge(
        "varve.cluster.members",
        "Members of the cluster; 0 if this node is not a member",
        () -> node.status().members().size());
    meters.flag(
        "varve.cluster.has.leader",
        "1 if this node knows the leader",
        () -> node.status().leader() != null);
    meters.flag("varve.cluster.leading", "1 if this node is the leader", node::isLeader);
    meters.gauge("varve.cluster.term", "The current Raft term", () -> node.status().term());
    Meters seconds = meters.seconds();
    seconds.gauge(
        "varve.cluster.lag",
        "Upper bound on how far the state of this node is behind the leader; 0 on the leader",
        () -> node.status().lagMs() / MS_PER_SECOND);
    meters.gauge(
        "varve.cluster.reachable",
        "Members that responded to the leader in the last 2 s, including the leader; 0 on"
            + " followers",
        () -> reachable(node.status()));
    meters.gauge(
        "varve.cluster.missing",
        "Raft log entries that the slowest member lacks; 0 on followers",
        () -> missingEntries(node.status()));
    // A node outside of the cluster must raise no alert.
    meters.gauge(
        "varve.cluster.failover.problems",
        "Problems that would keep the cluster from surviving a failover; 0 while"
            + " this node is not ready",
        () -> node.isReady() ? node.failoverProblems().size() : 0);
    meters.flag(
        "varve.cluster.stalled",
        "1 if this node could not commit as the leader and has not caught up since",
        () -> node.status().state() == MemberState.STALLED);
    meters.counter(
        "varve.cluster.stalls",
        "Times that this node could not commit as the leader",
        node::stalls);
    meters.flag(
        "varve.cluster.repairing",
        "1 while this node needs or installs a copy of the store from another node",
        node::needsRepair);
    meters.counter(
        "varve.cluster.repairs",
        "Repairs that this node started because its store had diverged or was corrupt",
        node::repairs);
    meters.flag(
        "varve.cluster.comparison.undecided",
        "1 if no majority of the nodes had the same digest in the last comparison of their stores",
        node::isComparisonUndecided);
  }

  private static double reachable(ClusterStatus cluster) {
    if (!cluster.nodeId().equals(cluster.leader())) {
      return 0;
    }
    return 1 + cluster.members().stream().filter(ClusterMeters::isReachable).count();
  }

  private static boolean isReachable(MemberStatus member) {
    return member.silentMs() != null && member.silentMs() < 2 * MS_PER_SECOND;
  }

  private static double missingEntries(ClusterStatus cluster) {
    return cluster.members().stream()
        .map(MemberStatus::missingEntries)
        .filter(Objects::nonNull)
        .mapToLong(Long::longValue)
        .max()
        .orElse(0);
  }
}
