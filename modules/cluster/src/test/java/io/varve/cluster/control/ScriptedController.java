package io.varve.cluster.control;

import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.MemberState;
import io.varve.cluster.model.NodeProfile;
import io.varve.cluster.model.Quorum;
import io.varve.cluster.model.RaftView;
import io.varve.cluster.model.RaftView.Health;
import io.varve.cluster.model.RaftView.Role;
import io.varve.cluster.model.ShutdownPhase;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The controller of the node n1, which Raft has elected, with a view that a test sets. */
final class ScriptedController {
  final EnumSet<Fact> facts = EnumSet.of(Fact.ELECTED);
  Health health = Health.RUNNING;
  long term = 1;
  long lastIndex = 9;
  long clockOffsetMs;

  /** The actions of the last step. */
  List<Action> actions = List.of();

  NodeStatus status = NodeStatus.of(MemberState.STARTING);

  private final Map<String, NodeView.Peer> peers = new TreeMap<>();
  private final Map<String, RaftView.Follower> followers = new TreeMap<>();
  private final NodeController controller =
      new NodeController(
          new ControlSettings("n1~a", 1_000, false, false, List.of()), view(), new Random(1));
  private long nowMs;

  /** Sets a follower. {@code aheadMs} is null if it does not respond to probes. */
  void follower(
      int number, @Nullable Long aheadMs, MemberState state, ShutdownPhase phase, long matchIndex) {
    String id = "n" + number;
    var handshake = aheadMs == null ? null : handshake(id, aheadMs, state, phase, "");
    peers.put(
        id + "~a",
        new NodeView.Peer(
            new Member(id, InetSocketAddress.createUnresolved(id, 1), id + ":2"),
            handshake != null,
            handshake,
            -1));
    followers.put(id + "~a", new RaftView.Follower(matchIndex, 0, 0));
  }

  private static Handshake handshake(
      String id, long aheadMs, MemberState state, ShutdownPhase phase, String removing) {
    return new Handshake(
        1,
        "test",
        id,
        "a",
        "",
        true,
        List.of("n1~a", "n2~a", "n3~a"),
        aheadMs,
        state,
        0,
        0,
        phase,
        0,
        Map.of(),
        NodeProfile.NONE,
        Map.of(),
        removing);
  }

  void cutLinkTo(int number) {
    follower(number, null, MemberState.FOLLOWER, ShutdownPhase.RUNNING, 9);
    followers.put("n" + number + "~a", new RaftView.Follower(9, 0, 60_000));
  }

  /** Completes the survey of the last step with these new handshakes of the followers. */
  void reply(MemberState state, ShutdownPhase phase, String removing) {
    Action survey =
        actions.stream().filter(Action.Survey.class::isInstance).findAny().orElseThrow();
    step(
        new Event.Completed(
            survey,
            new Outcome.Replies(
                peers.values().stream()
                    .map(
                        peer ->
                            new Outcome.Reply(
                                peer.member(),
                                handshake(peer.member().id(), 0, state, phase, removing),
                                null))
                    .toList())));
  }

  MemberState tick(long elapsedMs) {
    nowMs += elapsedMs;
    return step(new Event.Tick());
  }

  MemberState step(Event event) {
    NodeController.Result result = controller.step(event, view(), nowMs);
    actions = result.actions();
    status = result.status();
    return result.status().state();
  }

  /** Completes the last actions, and those that follow at once. Returns all of them. */
  List<Action> settle() {
    List<Action> all = new ArrayList<>(actions);
    for (int i = 0; i < all.size(); i++) {
      if (!(all.get(i) instanceof Action.Log)) {
        step(new Event.Completed(all.get(i), new Outcome.Done()));
        all.addAll(actions);
      }
    }
    return all;
  }

  private NodeView view() {
    var members = Quorum.of(Stream.concat(Stream.of("n1~a"), peers.keySet().stream()).toList());
    var raft =
        new RaftView(
            health,
            Role.LEADER,
            term,
            "n1~a",
            0,
            new RaftView.Configuration(members, null, true, Set.of()),
            new RaftView.Log(9, 9, lastIndex),
            followers);
    return new NodeView(
        health == Health.RUNNING ? raft : RaftView.empty(health, Role.UNKNOWN),
        facts,
        9,
        null,
        peers,
        List.of(),
        clockOffsetMs);
  }
}
