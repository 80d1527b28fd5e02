package io.varve.cluster.control;

import io.varve.cluster.control.Action.Task;
import io.varve.cluster.control.NodeView.Fact;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/**
 * Orders the steps that replace a store which differs or is corrupt; {@code StoreRepair} explains
 * them.
 */
final class Repair {
  private static final long MIN_PAUSE_MS = 1_000;

  /** Each attempt makes the other nodes read their whole store. */
  private static final long MAX_PAUSE_MS = 120_000;

  private static final long MAX_PAUSE_WHILE_SERVING_MS = 900_000;

  /** How long the Raft log may make no progress. An election is shorter. */
  private static final long COMMIT_TIMEOUT_MS = 15_000;

  private final Step step;
  private final Step.Lane server;
  private final Step.Lane copying;
  private final Step.Lane closing;
  private Outcome.@Nullable Copy copy;
  private boolean wasQuarantined;
  private long pauseMs;
  private long commitIndex;
  private long advancedMs;

  Repair(Step step, Step.Lane server) {
    this.step = step;
    this.server = server;
    this.copying = step.newLane();
    this.closing = step.newLane();
  }

  /** {@code mayClose} is false while a leader should still hand over. */
  void decide(boolean mayClose) {
    boolean isQuarantined = step.is(Fact.QUARANTINED);
    if (isQuarantined != wasQuarantined) {
      wasQuarantined = isQuarantined;
      pauseMs = 0;
    }
    if (isQuarantined && !step.is(Fact.STORE_CLOSED)) {
      if (mayClose) {
        closing.repeat(Task.CLOSE_STORE, Step.TICK_MS);
      }
    } else if (copy != null) {
      if (server.isIdle() && closing.isIdle()) {
        install(copy);
      }
    } else if (copying.isDue(pauseMs)
        && (isQuarantined || (step.is(Fact.NEEDS_REPAIR) && step.raft().members().size() > 1))) {
      copying.start(Task.FETCH_COPY, this::onFetched);
    }
  }

  private void onFetched(Outcome outcome) {
    if (outcome instanceof Outcome.Copy fetched) {
      copy = fetched;
      advancedMs = step.nowMs();
    } else {
      end(outcome);
    }
  }

  /** Installs the copy once the local Raft log is committed up to its position. */
  private void install(Outcome.Copy fetched) {
    long committed = step.raft().log().commitIndex();
    advancedMs = committed > commitIndex ? step.nowMs() : advancedMs;
    commitIndex = committed;
    if (!step.is(Fact.QUARANTINED)) {
      end(new Outcome.Done()); // the leader has sent a snapshot
    } else if (committed >= fetched.index()) {
      server.start(Task.INSTALL_COPY, this::end);
    } else if (step.nowMs() - advancedMs > COMMIT_TIMEOUT_MS) {
      end(
          Step.refusal(
              "The copy is at Raft entry %s, but the log of this node has stayed at entry %s for %s"
                  + " s. Check that the leader reaches this node; if it does, remove this node and"
                  + " add it again with an empty disk.",
              fetched.index(), committed, COMMIT_TIMEOUT_MS / 1000));
    }
  }

  private void end(Outcome outcome) {
    copy = null;
    copying.repeat(Task.DISCARD_COPY, 0);
    if (outcome instanceof Outcome.Failed(var cause)) {
      pauseMs =
          Math.clamp(
              2 * pauseMs,
              MIN_PAUSE_MS,
              wasQuarantined ? MAX_PAUSE_MS : MAX_PAUSE_WHILE_SERVING_MS);
      step.log(
          Level.WARN,
          "Cannot repair the store of this node; retrying in %s s. %s",
          pauseMs / 1000,
          String.valueOf(cause.getMessage()));
    }
  }
}
