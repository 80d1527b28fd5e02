package io.varve.cluster.control;

import static java.util.Objects.requireNonNull;

import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.NodeProfile;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A real {@link NodeController}, with models of the control loop, the probes and the store. */
final class SimulatedProcess {
  private static final long PROBE_INTERVAL_MS = 500;
  private static final long PROBE_TIMEOUT_MS = 2_000;

  final SimulatedNode node;
  private final ClusterSimulation world;
  private final ModelNetwork network;
  private final ModelServer server;
  private final NodeController controller;
  private final SimulatedWorker worker;
  private final long startedMs;
  private final Map<String, Probe> probes = new HashMap<>();
  private final Map<Long, Runnable> requests = new HashMap<>();
  private long requestIds;
  private long nextStepMs;

  NodeStatus status = NodeStatus.of(MemberState.STARTING);
  List<Member> listed;
  long writableTerm = -1;
  boolean isToldToStop;
  boolean isReleased;
  private long exitMs = Long.MAX_VALUE;

  /** The index of the write that is not committed yet, or -1. */
  private long proposalIndex = -1;

  private static final class Probe {
    @Nullable Handshake handshake;
    boolean isReachable = true;
    long respondedMs;
    long refusedMs = -1;
  }

  SimulatedProcess(SimulatedNode node, ClusterSimulation world) {
    this.node = node;
    this.world = world;
    this.network = world.network;
    this.server = node.server;
    this.startedMs = network.nowMs;
    this.listed = world.listed;
    this.worker = new SimulatedWorker(this, world);
    this.controller =
        new NodeController(
            new ControlSettings(
                server.id, ModelServer.TIMEOUT_MS, world.hasMembersFile, false, node.awaited),
            view(),
            network.random);
  }

  boolean isWritable() {
    return server.isElected() && server.term == writableTerm;
  }

  boolean hasRequests() {
    return !requests.isEmpty();
  }

  void tick() {
    probe();
    write();
    worker.tick().forEach(this::step);
    if (network.nowMs >= nextStepMs) {
      step(new Event.Tick());
    }
    if (network.nowMs >= exitMs) {
      world.note(server.id, "exits");
      node.kill();
    }
  }

  private void write() {
    if (!isWritable()) {
      proposalIndex = -1;
    } else if (proposalIndex >= 0 && proposalIndex <= server.commitIndex) {
      proposalIndex = -1;
      world.writes++;
    } else if (proposalIndex < 0
        && !node.facts.contains(Fact.DISK_FULL)
        && network.random.nextInt(8) == 0) {
      server.log = server.log.append(server.term);
      proposalIndex = server.log.index;
    }
  }

  private void probe() {
    probes.keySet().retainAll(server.log.members.voters());
    for (String id : server.log.members.voters()) {
      if (!id.equals(server.id)) {
        Probe probe = probes.get(id);
        if (probe == null) {
          probe = new Probe();
          probe.respondedMs = network.nowMs - PROBE_INTERVAL_MS;
          probes.put(id, probe);
        } else if (network.nowMs - probe.respondedMs >= PROBE_INTERVAL_MS) {
          probe(id, probe);
        }
      }
    }
  }

  private void probe(String id, Probe probe) {
    boolean isCut = network.isCut(server.id, id);
    if (!isCut || network.nowMs - probe.respondedMs >= PROBE_INTERVAL_MS + PROBE_TIMEOUT_MS) {
      probe.handshake = handshakeOf(world.node(id));
      probe.isReachable = probe.handshake != null;
      probe.respondedMs = network.nowMs;
      if (probe.isReachable || isCut) {
        probe.refusedMs = -1;
      } else if (probe.refusedMs < 0) {
        probe.refusedMs = network.nowMs;
      }
    }
  }

  void refresh(Handshake newer) {
    Probe probe = probes.get(newer.memberId());
    if (probe != null && probe.isReachable) {
      probe.handshake = newer;
    }
  }

  /** Returns the handshake of a node as this node would get it now, or null. */
  @Nullable Handshake handshakeOf(SimulatedNode other) {
    SimulatedProcess process = other.process;
    if (process == null || network.isCut(server.id, other.server.id)) {
      return null;
    }
    List<String> members =
        other.server.hasLog
            ? other.server.log.members.current()
            : process.listed.stream().map(Member::id).toList();
    Map<String, String> links = new HashMap<>();
    process.probes.forEach(
        (id, probe) -> {
          if (!probe.isReachable) {
            links.put(Member.idOf(id), "broken");
          }
        });
    return new Handshake(
        1,
        "test",
        other.member.id(),
        other.incarnation(),
        "",
        other.server.hasLog,
        members,
        other.clockAheadMs - node.clockAheadMs,
        process.status.state(),
        0,
        0,
        process.status.shutdownPhase(),
        0,
        links,
        NodeProfile.NONE,
        Map.of(),
        process.status.removing());
  }

  private NodeView view() {
    Set<Fact> facts = node.facts.clone();
    long lagMs = network.nowMs - server.caughtUpMs;
    addIf(facts, Fact.ELECTED, server.isElected());
    addIf(facts, Fact.WRITABLE, isWritable());
    addIf(facts, Fact.CAUGHT_UP, lagMs <= 2_000);
    addIf(facts, Fact.LAGGING, lagMs > 10_000);
    addIf(facts, Fact.SNAPSHOT_WAITING, server.term == server.deadlockedTerm);
    Map<String, NodeView.Peer> peers = new LinkedHashMap<>();
    probes.forEach(
        (id, probe) ->
            peers.put(
                id,
                new NodeView.Peer(
                    world.node(id).member,
                    probe.isReachable,
                    probe.handshake,
                    probe.refusedMs < 0 ? -1 : network.nowMs - probe.refusedMs)));
    return new NodeView(
        server.view(),
        facts,
        server.commitIndex,
        proposalIndex < 0 ? null : new NodeView.Pending(server.term, proposalIndex, 0),
        peers,
        listed,
        0);
  }

  private static void addIf(Set<Fact> facts, Fact fact, boolean holds) {
    if (holds) {
      facts.add(fact);
    }
  }

  private void step(Event event) {
    NodeController.Result result = controller.step(event, view(), network.nowMs - startedMs);
    status = result.status();
    nextStepMs = network.nowMs + result.delayMs();
    world.rules.checkStep(this);
    for (Action action : result.actions()) {
      world.note(server.id, action);
      if (action instanceof Action.Respond(long id, _)) {
        requireNonNull(requests.remove(id)).run();
      } else if (!(action instanceof Action.Log)) {
        worker.start(action);
      }
    }
  }

  void request(LongFunction<Event.Request> withId, Runnable onResponse) {
    requests.put(++requestIds, onResponse);
    Event event = withId.apply(requestIds);
    world.note(server.id, event);
    step(event);
  }

  /** Stops as the service does, which asks twice if it has a management port. */
  void stop(long timeoutMs) {
    if (isToldToStop) {
      return;
    }
    isToldToStop = true;
    listed = world.listed;
    long askedMs = network.nowMs;
    request(
        id -> new Event.Stop(id, timeoutMs),
        () -> {
          if (network.nowMs - askedMs < timeoutMs) {
            world.rules.checkStop(node);
          }
          isReleased = true;
          request(
              id -> new Event.Transfer(id, null),
              () ->
                  request(
                      id -> new Event.Stop(id, timeoutMs),
                      () -> exitMs = network.nowMs + network.random.nextLong(2_000)));
        });
  }
}
