package io.varve.cluster.control;

import io.varve.cluster.control.Action.Task;
import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.RaftView.Health;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs real controllers on a model of Raft, in simulated time. A seed decides everything.
 *
 * <p>A run has three episodes, the first while the cluster forms. In each episode, faults and
 * operators act at random. The faults then end, and the cluster must become complete again.
 */
final class ClusterSimulation {
  private static final int EPISODES = 3;
  private static final long FAILOVER_LIMIT_MS = 25_000;
  private static final long RECOVERY_LIMIT_MS = 120_000;
  private static final long STOP_TIMEOUT_MS = 20_000;
  private static final Set<Task> UNTRACED = EnumSet.range(Task.COMPARE_STORES, Task.CHECK_LINKS);

  /** The incidents up to {@code STOP} also happen while the cluster forms. */
  enum Incident {
    CRASH,
    RESTART,
    ISOLATE,
    CUT_LINK,
    HANG_DISK,
    FAIL_LOG,
    STOP,
    FILL_DISK,
    SKEW_CLOCK,
    DEADLOCK,
    TRANSFER,
    ADD_AGAIN,
    CHANGE_MEMBERS,
    LOSE_DISK,
    CORRUPT_STORE
  }

  /** A line of the trace. */
  record Note(long timeMs, String actor, Object what) {
    @Override
    public String toString() {
      return "%7s %-5s %s".formatted(timeMs, actor, what);
    }
  }

  final ModelNetwork network;
  final boolean hasMembersFile;
  final List<SimulatedNode> nodes = new ArrayList<>();
  final SafetyRules rules = new SafetyRules(this);
  final List<Note> trace = new ArrayList<>();
  List<Member> listed;
  long writes;

  private final long seed;
  private final RandomGenerator random;

  /** The nodes that the incidents of this episode have harmed. */
  private final Set<SimulatedNode> harmed = new HashSet<>();

  /**
   * Whether members were changed or data was lost in this episode. Both together can end a cluster.
   */
  private boolean isReshaped;

  ClusterSimulation(long seed) {
    this.seed = seed;
    this.network = new ModelNetwork(seed);
    this.random = network.random;
    this.hasMembersFile = random.nextBoolean();
    IntStream.rangeClosed(1, 5).forEach(number -> nodes.add(new SimulatedNode("n" + number, this)));
    this.listed = first(seed % 2 == 0 ? 3 : 5);
  }

  private List<Member> first(int count) {
    return nodes.stream().limit(count).map(node -> node.member).toList();
  }

  SimulatedNode node(String id) {
    return nodes.get(id.charAt(1) - '1');
  }

  private List<SimulatedNode> listedNodes() {
    return nodes.subList(0, listed.size());
  }

  void note(String actor, Object what) {
    if (!(what instanceof Task task && UNTRACED.contains(task))) {
      trace.add(new Note(network.nowMs, actor, what));
    }
  }

  /** Returns the trace. Throws if a rule is broken. */
  List<Note> run() {
    try {
      listedNodes().forEach(SimulatedNode::start);
      for (int episode = 0; episode < EPISODES; episode++) {
        runEpisode(episode == 0);
      }
      return trace;
    } catch (Violation | RuntimeException e) {
      throw new AssertionError(
          "Seed %s breaks the rule \"%s\" at %s ms: %s. Print its trace with -Dvarve.cluster.seed=%1$s."
              .formatted(seed, e.getMessage(), network.nowMs, nodes),
          e);
    }
  }

  private void runEpisode(boolean isForming) {
    int sizeBefore = listed.size();
    List<Incident> possible =
        isForming ? List.copyOf(EnumSet.range(Incident.CRASH, Incident.STOP)) : choices();
    for (int left = random.nextInt(1, 5); left > 0; left--) {
      runFor(random.nextLong(random.nextBoolean() ? 500 : 6_000));
      boolean isAimed = (isForming || isReshaped) && random.nextBoolean();
      SimulatedNode any = isAimed ? awaitAddition() : nodes.get(random.nextInt(listed.size()));
      cause(
          possible.get(random.nextInt(possible.size())),
          random.nextInt(3) == 0 ? leader().orElse(any) : any);
    }
    runFor(random.nextLong(random.nextInt(4) == 0 ? 16_000 : 3_000));
    if (!isForming && !isReshaped && 2 * harmed.size() < listed.size()) {
      awaitWrite("writes resume while a minority is harmed");
    }
    heal(sizeBefore);
  }

  /**
   * Runs until a node is about to become a member, which is a short moment, and returns that node.
   */
  private SimulatedNode awaitAddition() {
    for (long endMs = network.nowMs + 2_000; network.nowMs < endMs; runFor(1)) {
      for (SimulatedNode node : nodes) {
        ModelLog.Members members = node.server.log.members;
        if (node.server.isLeader()
            && !members.old().isEmpty()
            && members.current().size() > members.old().size()) {
          return node(members.current().getLast());
        }
      }
    }
    return nodes.getFirst();
  }

  /** Returns a few kinds of incidents, so that each pair of kinds meets often. */
  private List<Incident> choices() {
    List<Incident> all = List.of(Incident.values());
    List<Incident> common = List.of(Incident.CRASH, Incident.STOP, Incident.CHANGE_MEMBERS);
    return Stream.of(all, all, common, common)
        .map(kinds -> kinds.get(random.nextInt(kinds.size())))
        .toList();
  }

  private Optional<SimulatedNode> leader() {
    return nodes.stream().filter(SimulatedNode::isWritable).findFirst();
  }

  private void cause(Incident incident, SimulatedNode node) {
    note(node.server.id, incident);
    switch (incident) {
      case CRASH -> harm(node, node::kill);
      case RESTART ->
          harm(
              node,
              () -> {
                node.kill();
                node.start();
              });
      case ISOLATE -> harm(node, () -> nodes.forEach(other -> cut(node, other)));
      case CUT_LINK -> harm(node, () -> cut(node, nodes.get(random.nextInt(listed.size()))));
      case HANG_DISK -> harm(node, () -> node.server.isDiskHanging = true);
      case FAIL_LOG -> harm(node, () -> node.server.health = Health.FAILED);
      case FILL_DISK -> harm(node, () -> node.facts.add(Fact.DISK_FULL));
      case SKEW_CLOCK -> harm(node, () -> node.clockAheadMs = 3_600_000);
      case STOP -> {
        harmed.add(node);
        stop(node);
      }
      case DEADLOCK ->
          leader().ifPresent(leader -> leader.server.deadlockedTerm = leader.server.term);
      case TRANSFER -> ask(id -> new Event.Transfer(id, node.member.id()));
      case ADD_AGAIN -> ask(id -> new Event.Add(id, node.member));
      case CHANGE_MEMBERS -> reshape(1, () -> changeMembers(node));
      case LOSE_DISK ->
          reshape(
              3,
              () ->
                  harm(
                      node,
                      () -> {
                        node.loseDisk();
                        node.start();
                      }));
      case CORRUPT_STORE ->
          reshape(
              3,
              () ->
                  harm(
                      node,
                      () ->
                          node.facts.add(
                              random.nextBoolean() ? Fact.NEEDS_REPAIR : Fact.QUARANTINED)));
    }
  }

  private void harm(SimulatedNode node, Runnable fault) {
    harmed.add(node);
    rules.disturbedMs = network.nowMs;
    fault.run();
  }

  private void cut(SimulatedNode one, SimulatedNode other) {
    if (!one.equals(other)) {
      network.cuts.add(Set.of(one.member.id(), other.member.id()));
    }
  }

  private static void stop(SimulatedNode node) {
    if (node.process != null) {
      node.process.stop(STOP_TIMEOUT_MS);
    }
  }

  private void ask(LongFunction<Event.Request> request) {
    leader().map(leader -> leader.process).ifPresent(leader -> leader.request(request, () -> {}));
  }

  private void reshape(int minMembers, Runnable change) {
    if (!isReshaped && listed.size() >= minMembers) {
      isReshaped = true;
      change.run();
    }
  }

  private void changeMembers(SimulatedNode node) {
    if (!hasMembersFile) {
      rules.dismissed.add(node.member.id());
      ask(id -> new Event.Remove(id, node.member.id()));
      if (random.nextBoolean()) {
        ask(id -> new Event.Add(id, node.member));
      }
      return;
    }
    listed = first((listed.size() + (random.nextBoolean() ? 2 : 4)) % 6);
    note("list", listed.size());
    listedNodes().forEach(SimulatedNode::start);
    for (SimulatedNode unlisted : nodes.subList(listed.size(), nodes.size())) {
      rules.dismissed.add(unlisted.member.id());
      stop(unlisted);
    }
  }

  /** Ends the faults. If they have disturbed a shrink, the operator lists the old members again. */
  private void heal(int sizeBefore) {
    note("all", "healed");
    if (!harmed.isEmpty()) {
      rules.disturbedMs = network.nowMs;
      listed = first(Math.max(sizeBefore, listed.size()));
    }
    network.cuts.clear();
    for (SimulatedNode node : nodes) {
      node.server.isDiskHanging = false;
      node.clockAheadMs = 0;
      node.facts.remove(Fact.DISK_FULL);
    }
    for (long endMs = network.nowMs + RECOVERY_LIMIT_MS; !isComplete(); runFor(500)) {
      Violation.check(network.nowMs < endMs, "the cluster becomes complete after the faults end");
      listedNodes().forEach(SimulatedNode::start);
      if (!hasMembersFile && !hasRequests()) {
        listedNodes().stream()
            .filter(node -> !network.committed.members.current().contains(node.server.id))
            .forEach(node -> ask(id -> new Event.Add(id, node.member)));
      }
    }
    awaitWrite("writes resume after the faults end");
    harmed.clear();
    rules.dismissed.clear();
    isReshaped = false;
  }

  private boolean hasRequests() {
    return nodes.stream().anyMatch(node -> node.process != null && node.process.hasRequests());
  }

  private boolean isComplete() {
    Set<String> wanted =
        listedNodes().stream().map(node -> node.server.id).collect(Collectors.toSet());
    return leader().isPresent()
        && !hasRequests()
        && nodes.stream()
            .allMatch(
                node ->
                    wanted.contains(node.server.id) ? serves(node, wanted) : node.process == null);
  }

  private boolean serves(SimulatedNode node, Set<String> members) {
    return node.process != null
        && node.process.status.isReady()
        && !node.process.isToldToStop
        && node.process.listed.equals(listed)
        && node.facts.isEmpty()
        && !node.server.isChanging()
        && members.equals(Set.copyOf(node.server.log.members.voters()));
  }

  private void awaitWrite(String rule) {
    long before = writes;
    for (long endMs = network.nowMs + FAILOVER_LIMIT_MS; writes == before; runFor(1)) {
      Violation.check(network.nowMs < endMs, rule);
    }
  }

  private void runFor(long durationMs) {
    for (long endMs = network.nowMs + durationMs; network.nowMs < endMs; ) {
      network.tick();
      for (SimulatedNode node : nodes) {
        if (node.process != null) {
          node.process.tick();
        }
      }
    }
  }
}
