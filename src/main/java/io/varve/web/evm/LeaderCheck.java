package io.varve.web.evm;

/** Tells whether this node may serve the chain. Thread-safe. */
@FunctionalInterface
public interface LeaderCheck {
  /** That of a node without a cluster. */
  LeaderCheck STANDALONE = () -> true;

  /** Returns whether this node leads, once its store has all that any client has seen. */
  boolean awaitCurrentAsLeader() throws InterruptedException;
}
