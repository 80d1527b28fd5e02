package io.varve.web.evm;

/** Tells whether this node may serve the chain. Thread-safe. */
@FunctionalInterface
public interface LeaderCheck {
  /** The check for a standalone node, which is always the leader. */
  LeaderCheck STANDALONE = () -> true;

  /** Returns whether this node is the leader, after it has caught up with all visible commits. */
  boolean awaitCurrentAsLeader() throws InterruptedException;
}
