package io.varve.cluster.control;

import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.model.Member;
import java.net.InetSocketAddress;
import java.util.EnumSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A machine of a {@link ClusterSimulation}: its disk, its faults, and its process if one runs. */
final class SimulatedNode {
  final Member member;
  private final ClusterSimulation world;
  ModelServer server;
  @Nullable SimulatedProcess process;

  /** The facts that outlast a process. */
  final EnumSet<Fact> facts = EnumSet.noneOf(Fact.class);

  List<String> awaited = List.of();
  long clockAheadMs;
  private int disk;

  SimulatedNode(String id, ClusterSimulation world) {
    this.member = new Member(id, InetSocketAddress.createUnresolved(id, 1), id + ":2");
    this.world = world;
    this.server = world.network.newServer(Member.memberId(id, "0"));
  }

  String incarnation() {
    return Integer.toString(disk);
  }

  void start() {
    if (process == null) {
      server.areElectionsPaused = false;
      server.start();
      process = new SimulatedProcess(this, world);
    }
  }

  void kill() {
    process = null;
    server.isUp = false;
  }

  void loseDisk() {
    kill();
    disk++;
    server = world.network.newServer(Member.memberId(member.id(), incarnation()));
    server.forgotten = world.network.committed;
    facts.clear();
    awaited = List.of();
  }

  boolean isWritable() {
    return process != null && process.isWritable();
  }

  @Override
  public String toString() {
    return server.id
        + (process == null ? " is down" : " is " + process.status.state())
        + " in term "
        + server.term
        + " with "
        + server.log.members;
  }
}
