package io.varve.txn.event;

/**
 * Is notified when transactions begin and end. Called for every transaction, on the thread that
 * causes the event, so it must return quickly. Its exceptions are reported and otherwise ignored.
 */
public interface TransactionListener {
  TransactionListener NONE = new TransactionListener() {};

  /**
   * Called when a transaction begins. Returns whether to time the phases of its commit. Timing is
   * optional because reading the clock takes a noticeable part of the time of a small commit.
   */
  default boolean begun() {
    return false;
  }

  default void ended(TransactionEnd end) {}
}
