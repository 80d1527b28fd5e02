package io.varve.client;

/** The state of a transaction. */
public enum ClientTransactionState {
  /** The transaction is open. */
  ACTIVE,
  /** The transaction is committed, and all its writes are applied. */
  COMMITTED,
  /** The transaction conflicted with another transaction, and wrote nothing. */
  CONFLICTED,
  /** The transaction was rolled back, and wrote nothing. */
  ROLLED_BACK,
  /** The transaction stayed open longer than its timeout, and wrote nothing. */
  EXPIRED
}
