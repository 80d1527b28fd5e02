package io.varve.faults.histories;

import java.util.List;

/**
 * A transaction of a history: an invocation and its completion.
 *
 * @param invoked the index of the invocation, which names the transaction
 * @param completed the index of the completion
 * @param revision the revision that it committed, or read if it wrote nothing; or {@link #NONE}
 * @param snapshot the revision that an interactive transaction read, or {@link #NONE}
 * @param isInitial whether it stands for the state in which the history began
 */
record Txn(
    long invoked,
    long completed,
    Outcome type,
    List<Step> steps,
    long revision,
    long snapshot,
    boolean isInitial) {
  static final long NONE = -1;

  /** The outcome as the client knows it: committed, certainly not committed, or unknown. */
  enum Outcome {
    OK,
    FAIL,
    INFO
  }

  boolean isOk() {
    return type == Outcome.OK;
  }

  boolean writes() {
    return Step.writes(steps);
  }

  /** Whether it was acknowledged before {@code other} was invoked. */
  boolean precedes(Txn other) {
    return isOk() && completed < other.invoked;
  }

  Txn at(long committed) {
    return new Txn(invoked, completed, type, steps, committed, snapshot, isInitial);
  }

  @Override
  public String toString() {
    return "T" + invoked;
  }
}
