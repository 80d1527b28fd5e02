package io.varve.cluster.control;

import static java.util.Objects.requireNonNull;

import com.google.errorprone.annotations.FormatMethod;
import io.varve.cluster.control.Action.Task;
import io.varve.cluster.control.NodeView.Fact;
import io.varve.cluster.control.NodeView.Peer;
import io.varve.cluster.model.Handshake;
import io.varve.cluster.model.Member;
import io.varve.cluster.model.RaftView;
import io.varve.model.Invariant;
import io.varve.model.StoreErrors;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** The input and the output of the current step, which the parts of a controller share. */
final class Step {
  /** The longest time between two steps. */
  static final long IDLE_TICK_MS = 250;

  /** The time between two steps while the node waits for something. */
  static final long TICK_MS = 100;

  private static final long WARNING_INTERVAL_MS = 30_000;

  private final ControlSettings settings;
  private final List<Action> actions = new ArrayList<>();
  private final IdentityHashMap<Action, Lane> running = new IdentityHashMap<>();
  private NodeView view;
  private List<Handshake> handshakes = List.of();
  private long nowMs;
  private long delayMs;

  Step(ControlSettings settings, NodeView first) {
    this.settings = settings;
    this.view = first;
  }

  void begin(NodeView sampled, long timeMs) {
    view = sampled;
    nowMs = timeMs;
    delayMs = IDLE_TICK_MS;
    actions.clear();
    handshakes =
        view.peers().values().stream().map(Peer::handshake).filter(Objects::nonNull).toList();
  }

  ControlSettings settings() {
    return settings;
  }

  String memberId() {
    return settings.memberId();
  }

  String nodeId() {
    return Member.idOf(memberId());
  }

  NodeView view() {
    return view;
  }

  RaftView raft() {
    return view.raft();
  }

  boolean is(Fact fact) {
    return view.facts().contains(fact);
  }

  boolean isMember() {
    return raft().members().contains(memberId());
  }

  /** Whether a member has recently responded to this leader, or is this leader. */
  boolean isResponsive(String memberId) {
    RaftView.Follower follower = raft().followers().get(memberId);
    return follower == null || follower.silentMs() < settings.electionTimeoutMs();
  }

  /** The latest handshakes of the members that respond. */
  List<Handshake> handshakes() {
    return handshakes;
  }

  long nowMs() {
    return nowMs;
  }

  /** Asks for the next step within this time. */
  void wakeIn(long ms) {
    delayMs = Math.clamp(ms, 1, delayMs);
  }

  @FormatMethod
  void log(Level level, String format, Object... values) {
    actions.add(new Action.Log(level, format.formatted(values)));
  }

  void respond(Event.Request request, Outcome outcome) {
    actions.add(new Action.Respond(request.id(), outcome));
  }

  @FormatMethod
  static Outcome refusal(String format, Object... values) {
    return new Outcome.Failed(StoreErrors.unavailable(format.formatted(values)));
  }

  NodeController.Result end(NodeStatus status) {
    return new NodeController.Result(status, List.copyOf(actions), delayMs);
  }

  void complete(Event.Completed event) {
    Lane lane = requireNonNull(running.remove(event.action()));
    Consumer<Outcome> next = requireNonNull(lane.next);
    lane.next = null;
    lane.endedMs = nowMs;
    next.accept(event.outcome());
  }

  Lane newLane() {
    return new Lane();
  }

  /** Runs one action at a time, so that an action that hangs holds up only its own kind. */
  final class Lane {
    /** Handles the outcome of the running action, in a later step; null while the lane is idle. */
    private @Nullable Consumer<Outcome> next;

    private long endedMs = Integer.MIN_VALUE;
    private String warning = "";
    private long warnedMs;

    boolean isIdle() {
      return next == null;
    }

    /** Whether the lane has been idle for this long. */
    boolean isDue(long pauseMs) {
      return isIdle() && nowMs - endedMs >= pauseMs;
    }

    void start(Action action, Consumer<Outcome> onOutcome) {
      Invariant.check(isIdle() && !running.containsKey(action), "a lane runs one action");
      running.put(action, this);
      next = onOutcome;
      actions.add(action);
    }

    /** Starts a task if the lane has been idle for {@code pauseMs}, and logs a failure. */
    void repeat(Task task, long pauseMs) {
      if (isDue(pauseMs)) {
        start(task, outcome -> report(task.description(), outcome));
      }
    }

    /** Logs a failure, unless it repeats the last failure or follows it too soon. */
    void report(String task, Outcome outcome) {
      String problem =
          outcome instanceof Outcome.Failed(var cause) ? String.valueOf(cause.getMessage()) : "";
      if (problem.isEmpty()) {
        warning = "";
      } else if (warning.isEmpty()
          || (!problem.equals(warning) && nowMs - warnedMs >= WARNING_INTERVAL_MS)) {
        log(Level.WARN, "Node %s cannot %s, and keeps retrying. %s", nodeId(), task, problem);
        warning = problem;
        warnedMs = nowMs;
      }
    }
  }
}
