package io.varve.cluster.control;

import io.varve.cluster.control.Action.Task;
import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.control.NodeView.Peer;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.RaftView;
import io.varve.cluster.model.ShutdownPhase;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Changes the members, one at a time: to form a cluster, for an operator, or for the members file.
 *
 * <p>The nodes see a new members file at different times, and the file may be a mistake. A listed
 * node is therefore added only if it responds, and an unlisted node is removed only if it is
 * stopping or gone.
 */
final class Membership {
  private static final long RETRY_MS = 500;
  private static final long VOTER_TIMEOUT_MS = 10_000;
  private static final long VOTER_TICK_MS = 20;
  private static final String FORM = "add the initial members";
  private static final String RECONCILE =
      "change the members of the cluster to those of the members file";

  private final Step step;
  private final ShutdownGuard shutdown;
  private final Step.Lane lane;
  private final Deque<Runnable> requests = new ArrayDeque<>();

  /**
   * The change that waits for new members, which do not vote until they know that they are members.
   */
  private @Nullable Wait wait;

  private long retryAtMs;

  /** Rotates the missing nodes, so that a node that cannot join keeps no other node out. */
  private int additions;

  private record Wait(List<String> members, long deadlineMs, Consumer<Outcome> done) {}

  Membership(Step step, ShutdownGuard shutdown) {
    this.shutdown = shutdown;
    this.step = step;
    this.lane = step.newLane();
  }

  void request(Event.Add request) {
    enqueue(request, done -> add(request.node(), done));
  }

  void request(Event.Remove request) {
    enqueue(request, done -> remove(step.raft().memberIdOf(request.nodeId()), done));
  }

  private void enqueue(Event.Request request, Consumer<Consumer<Outcome>> change) {
    requests.add(
        () -> {
          if (step.is(Fact.WRITABLE)) {
            change.accept(outcome -> step.respond(request, outcome));
          } else {
            step.respond(request, notLeader());
          }
        });
  }

  static Outcome notLeader() {
    return Step.refusal(
        "This node is not the leader. Send the request to the leader, or try again.");
  }

  static Outcome noSuchMember() {
    return new Outcome.Failed(
        StoreErrors.of(
            ErrorCode.NOT_FOUND,
            "The cluster has no member with this id. GET /v1/cluster lists the members."));
  }

  void decide(MemberState state) {
    if (wait != null) {
      check(wait);
    }
    while (isIdle() && !requests.isEmpty()) {
      requests.remove().run();
    }
    RaftView.Configuration members = step.raft().configuration();
    if (!isIdle() || step.nowMs() < retryAtMs || !members.quorum().previous().isEmpty()) {
      return;
    }
    if (state == MemberState.ELECTED && members.founder() != null) {
      form(members.founder());
    } else if (state == MemberState.LEADER
        && shutdown.phase() == ShutdownPhase.RUNNING
        && step.settings().hasMembersFile()) {
      reconcile();
    }
  }

  private boolean isIdle() {
    return lane.isIdle() && wait == null;
  }

  private void form(String founder) {
    List<Member> missing = step.view().missing();
    if (!missing.isEmpty()) {
      add(missing.getFirst(), retrying(FORM));
      return;
    }
    // The founder has always been a member, and may be down.
    awaitVoters(
        step.raft().quorum().without(founder).current(),
        then(retrying(FORM), () -> lane.start(Task.COMPLETE_FORMATION, retrying(FORM))));
  }

  private void reconcile() {
    List<String> removable = leaving().filter(this::hasMajorityWithout).toList();
    List<Member> missing = step.view().listed().stream().filter(this::isMissing).toList();
    if (!removable.isEmpty()) {
      remove(removable.getFirst(), retrying(RECONCILE));
    } else if (!missing.isEmpty()) {
      add(missing.get(Math.floorMod(additions++, missing.size())), retrying(RECONCILE));
    }
  }

  /** Explains a cluster that has had no leader for longer than an election takes. */
  void warnOfLostMembers() {
    List<String> lost = leaving().map(Member::idOf).toList();
    if (step.settings().hasMembersFile() && !lost.isEmpty()) {
      lane.report(
          RECONCILE,
          Step.refusal(
              "The nodes %s stopped before they were removed, and the cluster has no leader. List"
                  + " these nodes again, and start them with their data.",
              lost));
    }
  }

  private Consumer<Outcome> retrying(String task) {
    return outcome -> {
      lane.report(task, outcome);
      retryAtMs = step.nowMs() + (outcome instanceof Outcome.Failed ? RETRY_MS : 0);
    };
  }

  /** Returns a handler that continues with {@code next}, or passes a failure to {@code done}. */
  private static Consumer<Outcome> then(Consumer<Outcome> done, Runnable next) {
    return outcome -> {
      if (outcome instanceof Outcome.Failed) {
        done.accept(outcome);
      } else {
        next.run();
      }
    };
  }

  private void add(Member node, Consumer<Outcome> done) {
    lane.start(
        new Action.Inspect(node),
        outcome -> {
          if (outcome instanceof Outcome.Candidate candidate) {
            admit(candidate, done);
          } else {
            done.accept(outcome);
          }
        });
  }

  private void admit(Outcome.Candidate candidate, Consumer<Outcome> done) {
    Runnable confirm = () -> awaitVoters(List.of(candidate.memberId()), done);
    Runnable add =
        () -> lane.start(new Action.AddMember(step.raft().term(), candidate), then(done, confirm));
    String earlier = step.raft().memberIdOf(candidate.node().id());
    if (candidate.isMember()) {
      confirm.run(); // a repeated request
    } else if (earlier == null) {
      add.run();
    } else {
      remove(earlier, then(done, add)); // it has another disk or another address
    }
  }

  /**
   * Asks the members first, because the last probe may not show that a member has begun to stop.
   */
  private void remove(@Nullable String member, Consumer<Outcome> done) {
    if (member == null) {
      done.accept(noSuchMember());
      return;
    }
    Consumer<Outcome> end =
        outcome -> {
          shutdown.setRemoving("");
          done.accept(outcome);
        };
    shutdown.setRemoving(member);
    lane.start(
        new Action.Survey(step.view().reachable()),
        replies -> {
          Predicate<String> runs =
              each ->
                  each.equals(step.memberId())
                      || replies.handshakes().stream()
                          .anyMatch(
                              other ->
                                  other.memberId().equals(each)
                                      && other.shutdownPhase() != ShutdownPhase.STOPPING);
          if (keepsMajority(
              member, each -> runs.test(each) && phaseOf(each) != ShutdownPhase.STOPPING)) {
            lane.start(new Action.RemoveMember(step.raft().term(), member), end);
          } else { // the change could neither be committed nor taken back
            end.accept(
                Step.refusal(
                    "Cannot remove node %s: most of the remaining members do not respond or are"
                        + " stopping, so the cluster could commit no writes. Start those members"
                        + " first.",
                    Member.idOf(member)));
          }
        });
  }

  private boolean keepsMajority(String removed, Predicate<String> stays) {
    return step.raft().quorum().without(removed).isReached(stays.and(step::isResponsive));
  }

  private void awaitVoters(List<String> members, Consumer<Outcome> done) {
    wait = new Wait(members, step.nowMs() + VOTER_TIMEOUT_MS, done);
    step.wakeIn(0);
  }

  private void check(Wait current) {
    List<String> unaware =
        current.members.stream()
            .filter(each -> !step.raft().configuration().informed().contains(each))
            .toList();
    step.wakeIn(VOTER_TICK_MS);
    if (unaware.isEmpty()) {
      wait = null;
      current.done.accept(new Outcome.Done());
    } else if (step.nowMs() >= current.deadlineMs) {
      wait = null;
      String problem =
          "Node %s was added, but has not confirmed that within %s s, and cannot vote yet. Check that it runs and that the leader reaches it."
              .formatted(Member.idOf(unaware.getFirst()), VOTER_TIMEOUT_MS / 1000);
      current.done.accept(
          new Outcome.Failed(StoreErrors.unavailable(problem).withUnknownOutcome()));
    }
  }

  /** The members that are not listed, and that are stopping or gone. */
  private Stream<String> leaving() {
    return step.raft().members().stream()
        .filter(each -> phaseOf(each) != ShutdownPhase.RUNNING && !step.view().isListed(each));
  }

  /** Returns the phase of a member; a member that is gone counts as stopping. */
  private ShutdownPhase phaseOf(String member) {
    if (member.equals(step.memberId())) {
      return shutdown.phase();
    }
    Handshake handshake = step.view().handshakeOf(member);
    if (handshake != null) {
      return handshake.shutdownPhase();
    }
    return step.view().reaches(member) ? ShutdownPhase.RUNNING : ShutdownPhase.STOPPING;
  }

  /**
   * Waiting and unlisted members count only if {@code removed} is gone. As long as {@code removed}
   * runs, such a member may rely on it, and stop at any moment.
   */
  private boolean hasMajorityWithout(String removed) {
    Predicate<String> stays =
        step.view().reaches(removed)
            ? each -> phaseOf(each) == ShutdownPhase.RUNNING && step.view().isListed(each)
            : each -> phaseOf(each) != ShutdownPhase.STOPPING;
    return keepsMajority(removed, stays);
  }

  /** Whether a listed node is no member, has another disk, or is gone and listed elsewhere. */
  private boolean isMissing(Member listed) {
    String member = step.raft().memberIdOf(listed.id());
    Peer peer = member == null ? null : step.view().peers().get(member);
    if (peer == null) {
      return member == null && !listed.id().equals(step.nodeId());
    }
    return peer.handshake() == null
        ? !peer.isReachable() && !peer.member().address().equals(listed.address())
        : !peer.handshake().memberId().equals(member);
  }
}
