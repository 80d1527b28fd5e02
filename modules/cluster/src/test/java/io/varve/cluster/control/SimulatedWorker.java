package io.varve.cluster.control;

import static java.util.Objects.requireNonNull;

import io.varve.cluster.control.Action.Task;
import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Performs the actions of a {@link SimulatedProcess} on the models, each after a random delay. */
final class SimulatedWorker {
  private static final Outcome DONE = new Outcome.Done();
  private static final Outcome FAILED = new Outcome.Failed(new IllegalStateException("It failed."));
  private static final long TIMEOUT_MS = 3_000;

  private final SimulatedProcess process;
  private final SimulatedNode node;
  private final ModelServer server;
  private final ClusterSimulation world;
  private final ModelNetwork network;
  private final List<Job> jobs = new ArrayList<>();

  /** An action that has begun. */
  private interface Progress {
    /** Returns null until the action has ended. */
    @Nullable Outcome poll();
  }

  private static final class Job {
    final Action action;
    @Nullable Progress progress;

    Job(Action action) {
      this.action = action;
    }
  }

  SimulatedWorker(SimulatedProcess process, ClusterSimulation world) {
    this.process = process;
    this.node = process.node;
    this.server = node.server;
    this.world = world;
    this.network = world.network;
  }

  void start(Action action) {
    jobs.add(new Job(action));
  }

  /** Advances the actions, and returns those that have ended. */
  List<Event> tick() {
    List<Event> ended = new ArrayList<>();
    for (Iterator<Job> each = jobs.iterator(); each.hasNext(); ) {
      Job job = each.next();
      if (job.progress == null
          && network.random.nextInt(4) > 0
          && !(server.isDiskHanging && needsDisk(job.action))) {
        job.progress = begin(job.action);
      }
      Outcome outcome =
          job.progress == null || network.random.nextInt(4) == 0 ? null : job.progress.poll();
      if (outcome != null) {
        each.remove();
        ended.add(new Event.Completed(job.action, outcome));
      }
    }
    return ended;
  }

  private static boolean needsDisk(Action action) {
    return action instanceof Task
        || action instanceof Action.Lead
        || action instanceof Action.AddMember
        || action instanceof Action.RememberCluster;
  }

  private Progress begin(Action action) {
    return switch (action) {
      case Task task -> begin(task);
      case Action.Survey(var nodes) ->
          after(
              nodes.stream().anyMatch(each -> network.isCut(server.id, each.id())) ? TIMEOUT_MS : 0,
              new Outcome.Replies(nodes.stream().map(this::ask).toList()));
      case Action.RememberCluster(var ids) -> done(() -> node.awaited = ids);
      case Action.Inspect(Member member) -> inspect(member);
      case Action.AddMember(long term, var candidate) -> add(term, candidate.memberId());
      case Action.RemoveMember(long term, String id) ->
          change(
              term,
              () -> {
                world.rules.checkRemoval(process, id);
                server.remove(id);
              },
              () -> true);
      case Action.Lead(long term) ->
          done(() -> process.writableTerm = node.facts.contains(Fact.QUARANTINED) ? -1 : term);
      case Action.Transfer(long term, String successor) -> transfer(term, successor);
      case Action.Abdicate(long term, String successor) -> abdicate(term, successor);
      case Action.PreVote request -> preVote(request);
      case Action.Campaign(long term) -> done(() -> server.campaignAgainst(term));
      case Action.StepClock _, Action.Log _, Action.Respond _ -> () -> DONE;
    };
  }

  private Progress begin(Task task) {
    return switch (task) {
      case BOOTSTRAP ->
          server.hasLog
              ? () -> DONE
              : done(
                  () -> {
                    node.facts.add(Fact.FOUNDER);
                    server.bootstrap();
                  });
      case DISCARD_RAFT_LOG -> done(() -> server.hasLog = false);
      case COMPLETE_FORMATION -> change(server.term, server::completeFormation, () -> true);
      case FORGET_BOOTSTRAP -> done(() -> node.facts.remove(Fact.FOUNDER));
      case RESTART_SERVER -> done(server::start);
      case PAUSE_ELECTIONS, RESUME_ELECTIONS ->
          done(() -> server.areElectionsPaused = task == Task.PAUSE_ELECTIONS);
      case CLOSE_STORE ->
          done(
              () -> {
                node.facts.add(Fact.STORE_CLOSED);
                process.writableTerm = -1;
              });
      case FETCH_COPY -> fetchCopy();
      case INSTALL_COPY -> done(this::installCopy);
      case RELOAD_MEMBERS ->
          done(() -> process.listed = network.random.nextBoolean() ? world.listed : process.listed);
      case LEAVE,
          DISCARD_COPY,
          COMPARE_STORES,
          CHECK_STORE,
          RAISE_SAFE_POINT,
          TRIM_LOG,
          LOCATE_MEMBERS,
          FIND_DUPLICATE,
          CHECK_LINKS ->
          () -> DONE;
    };
  }

  private static Progress done(Runnable effect) {
    effect.run();
    return () -> DONE;
  }

  private Progress after(long delayMs, Outcome outcome) {
    long endMs = network.nowMs + delayMs;
    return () -> network.nowMs >= endMs ? outcome : null;
  }

  private Outcome.Reply ask(Member member) {
    Handshake other = process.handshakeOf(world.node(member.id()));
    if (other != null) {
      process.refresh(other);
    }
    return new Outcome.Reply(
        member,
        other,
        other == null
            ? "no response"
            : other.incompatibility(member, requireNonNull(process.handshakeOf(node))));
  }

  private Progress inspect(Member member) {
    String id = world.node(member.id()).server.id;
    return after(
        network.isCut(server.id, id) ? TIMEOUT_MS : 0,
        ask(member).problem() == null
            ? new Outcome.Candidate(member, id, server.log.members.current().contains(id))
            : FAILED);
  }

  private Progress add(long term, String id) {
    ModelServer joining = network.reach(server, id);
    if (joining == null || joining.isDiskHanging || server.log.members.current().contains(id)) {
      return () -> FAILED;
    }
    joining.hasLog = true;
    return change(term, () -> server.add(id), () -> server.log.members.current().contains(id));
  }

  private boolean leads(long term) {
    return server.isLeader() && server.term == term;
  }

  private Progress change(long term, Runnable start, BooleanSupplier hasSucceeded) {
    if (!leads(term) || server.isChanging()) {
      return () -> FAILED;
    }
    start.run();
    return () -> {
      if (leads(term) && server.isChanging()) {
        return null;
      }
      return leads(term) && hasSucceeded.getAsBoolean() ? DONE : FAILED;
    };
  }

  private Progress transfer(long term, @Nullable String successor) {
    Progress timeout = after(TIMEOUT_MS, FAILED);
    return () -> {
      if (!leads(term) || server.id.equals(successor)) {
        return DONE;
      } else if (successor == null) {
        server.stepDown();
      } else if (server.isChanging()) {
        return FAILED;
      } else {
        server.transferTo(successor);
      }
      return timeout.poll();
    };
  }

  private Progress abdicate(long term, String successor) {
    ModelServer next = network.reach(server, successor);
    if (next != null) {
      next.campaignAgainst(term);
    }
    return transfer(term, null);
  }

  private Progress preVote(Action.PreVote request) {
    Map<String, Long> ranks = new HashMap<>();
    for (String id : request.members()) {
      ModelServer other = network.reach(server, id);
      ranks.put(
          id,
          other == null
              ? NodeStatus.REFUSED
              : requireNonNull(world.node(id).process)
                  .status
                  .preVote(request.term(), other.view(), other.log.term, other.log.index));
    }
    return after(
        request.members().stream().anyMatch(id -> network.isCut(server.id, id))
            ? request.timeoutMs()
            : 0,
        new Outcome.Ranks(ranks));
  }

  private Progress fetchCopy() {
    if (!server.log.members.agree(
        id -> !id.equals(server.id) && network.reach(server, id) != null)) {
      return () -> FAILED;
    }
    node.facts.add(Fact.QUARANTINED);
    return after(network.random.nextLong(TIMEOUT_MS), new Outcome.Copy(network.committed.index));
  }

  private void installCopy() {
    Violation.check(node.facts.contains(Fact.STORE_CLOSED), "only a closed store is replaced");
    node.facts.removeAll(EnumSet.of(Fact.NEEDS_REPAIR, Fact.QUARANTINED, Fact.STORE_CLOSED));
    server.start();
  }
}
