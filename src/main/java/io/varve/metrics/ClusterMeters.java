package io.varve.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.cluster.ClusterNode;
import io.varve.cluster.ClusterStatus;
import io.varve.cluster.ClusterStatus.MemberStatus;
import io.varve.cluster.MemberState;
import java.util.Objects;
import java.util.function.ToDoubleFunction;

/** Meters of the group of this node, as far as the node knows its state. */
public final class ClusterMeters implements MeterBinder {
  private static final double MS_PER_SECOND = 1000;

  private final ClusterNode member;

  public ClusterMeters(ClusterNode member) {
    this.member = member;
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    gauge("varve.cluster.members", group -> group.members().size())
        .description("Nodes of the group; 0 where this node is in none")
        .register(registry);
    gauge("varve.cluster.has.leader", group -> group.leader() == null ? 0 : 1)
        .description("Whether this node knows who leads")
        .register(registry);
    Gauge.builder("varve.cluster.leading", member, self -> self.isLeader() ? 1 : 0)
        .description("Whether this node leads, and takes the writes")
        .register(registry);
    gauge("varve.cluster.term", ClusterStatus::term)
        .description("How often a leader was looked for")
        .register(registry);
    gauge("varve.cluster.lag", group -> group.lagMs() / MS_PER_SECOND)
        .baseUnit("seconds")
        .description("How old the newest state on this node may be; 0 on the leader")
        .register(registry);
    gauge("varve.cluster.answering", ClusterMeters::answering)
        .description("Members that have answered the leader lately, itself included; 0 elsewhere")
        .register(registry);
    gauge("varve.cluster.missing", ClusterMeters::missing)
        .description("Entries of the log that the last member lacks; known to the leader alone")
        .register(registry);
    bindStalls(registry);
    bindRepairs(registry);
  }

  private void bindStalls(MeterRegistry registry) {
    gauge("varve.cluster.stalled", group -> group.state() == MemberState.STALLED ? 1 : 0)
        .description(
            "Whether this node could not commit as the leader, and has not caught up since")
        .register(registry);
    FunctionCounter.builder("varve.cluster.stalls", member, ClusterNode::stalls)
        .description("Times that the entries of this node stopped committing while it led")
        .register(registry);
  }

  private void bindRepairs(MeterRegistry registry) {
    Gauge.builder("varve.cluster.repairing", member, self -> self.needsRepair() ? 1 : 0)
        .description(
            "Whether this node replaces its store with a copy, or needs one and looks for it")
        .register(registry);
    FunctionCounter.builder("varve.cluster.repairs", member, ClusterNode::repairs)
        .description("Times that this node began to replace a store that differed or was damaged")
        .register(registry);
    Gauge.builder(
            "varve.cluster.comparison.undecided",
            member,
            self -> self.isComparisonUndecided() ? 1 : 0)
        .description("Whether the last comparison of the nodes that this one saw found no majority")
        .register(registry);
  }

  private Gauge.Builder<ClusterNode> gauge(String name, ToDoubleFunction<ClusterStatus> value) {
    return Gauge.builder(name, member, self -> value.applyAsDouble(self.status()));
  }

  private static double answering(ClusterStatus group) {
    if (!group.nodeId().equals(group.leader())) {
      return 0;
    }
    return 1 + group.members().stream().filter(ClusterMeters::answers).count();
  }

  private static boolean answers(MemberStatus member) {
    return member.silentMs() != null && member.silentMs() < 2 * MS_PER_SECOND;
  }

  private static double missing(ClusterStatus group) {
    return group.members().stream()
        .map(MemberStatus::missing)
        .filter(Objects::nonNull)
        .mapToLong(Long::longValue)
        .max()
        .orElse(0);
  }
}
