package io.varve.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.cluster.ClusterNode;
import io.varve.cluster.model.ClusterStatus;
import io.varve.cluster.model.ClusterStatus.MemberStatus;
import io.varve.cluster.model.MemberState;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/** Meters of the cluster of this node, as far as the node knows its state. */
public record ClusterMeters(ClusterNode node) implements MeterBinder {
  private static final double MS_PER_SECOND = 1000;

  @Override
  public void bindTo(MeterRegistry registry) {
    gauge("varve.cluster.members", cluster -> cluster.members().size())
        .description("Members of the cluster; 0 if this node is not a member")
        .register(registry);
    gauge("varve.cluster.has.leader", cluster -> cluster.leader() == null ? 0 : 1)
        .description("1 if this node knows the leader")
        .register(registry);
    Gauge.builder("varve.cluster.leading", node, self -> self.isLeader() ? 1 : 0)
        .description("1 if this node is the leader")
        .register(registry);
    gauge("varve.cluster.term", ClusterStatus::term)
        .description("The current Raft term")
        .register(registry);
    gauge("varve.cluster.lag", cluster -> cluster.lagMs() / MS_PER_SECOND)
        .baseUnit("seconds")
        .description(
            "Upper bound on how far the state of this node is behind the leader; 0 on"
                + " the leader")
        .register(registry);
    gauge("varve.cluster.reachable", ClusterMeters::reachable)
        .description(
            "Members that responded to the leader in the last 2 s, including the"
                + " leader; 0 on followers")
        .register(registry);
    gauge("varve.cluster.missing", ClusterMeters::missingEntries)
        .description("Raft log entries that the slowest member lacks; 0 on followers")
        .register(registry);
    Gauge.builder("varve.cluster.failover.problems", node, ClusterMeters::failoverProblems)
        .description(
            "Problems that would keep the cluster from surviving a failover; 0 while"
                + " this node is not ready")
        .register(registry);
    bindStalls(registry);
    bindRepairs(registry);
  }

  private void bindStalls(MeterRegistry registry) {
    gauge("varve.cluster.stalled", cluster -> cluster.state() == MemberState.STALLED ? 1 : 0)
        .description("1 if this node could not commit as the leader and has not caught up since")
        .register(registry);
    FunctionCounter.builder("varve.cluster.stalls", node, ClusterNode::stalls)
        .description("Times that this node could not commit as the leader")
        .register(registry);
  }

  private void bindRepairs(MeterRegistry registry) {
    Gauge.builder("varve.cluster.repairing", node, self -> self.needsRepair() ? 1 : 0)
        .description("1 while this node needs or installs a copy of the store from another node")
        .register(registry);
    FunctionCounter.builder("varve.cluster.repairs", node, ClusterNode::repairs)
        .description("Repairs that this node started because its store had diverged or was corrupt")
        .register(registry);
    Gauge.builder(
            "varve.cluster.comparison.undecided",
            node,
            self -> self.isComparisonUndecided() ? 1 : 0)
        .description(
            "1 if no majority of the nodes had the same digest in the last comparison"
                + " of their stores")
        .register(registry);
  }

  private Gauge.Builder<ClusterNode> gauge(String name, ToDoubleFunction<ClusterStatus> value) {
    return Gauge.builder(name, node, self -> value.applyAsDouble(self.status()));
  }

  /** Returns 0 unless the node is ready, so a node outside of the cluster raises no alert. */
  private static double failoverProblems(ClusterNode node) {
    return node.isReady() ? node.failoverProblems().size() : 0;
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
