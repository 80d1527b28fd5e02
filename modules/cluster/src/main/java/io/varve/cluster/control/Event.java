package io.varve.cluster.control;

import io.varve.cluster.model.Member;
import org.jspecify.annotations.Nullable;

/** The reason for a step of a {@link NodeController}. */
public sealed interface Event {
  /** Time has passed, or the view may have changed. */
  record Tick() implements Event {}

  /** A worker has ended an action. */
  record Completed(Action action, Outcome outcome) implements Event {}

  /** The node stops now. */
  record Close() implements Event {}

  /** An event whose sender waits for an {@link Action.Respond} with the same id. */
  sealed interface Request extends Event {
    long id();
  }

  /** An operator adds a member. */
  record Add(long id, Member node) implements Request {}

  /** An operator removes a member. */
  record Remove(long id, String nodeId) implements Request {}

  /** An operator moves the leadership, to any node if {@code nodeId} is null. */
  record Transfer(long id, @Nullable String nodeId) implements Request {}

  /** The process asks whether it may stop. */
  record Stop(long id, long timeoutMs) implements Request {}
}
