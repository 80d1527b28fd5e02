package io.varve.client;

/** The state of a transaction. */
public enum ClientTransactionState {
  /** It is open. */
  ACTIVE,
  /** It is committed, with all its writes. */
  COMMITTED,
  /** It conflicted with another transaction, and wrote nothing. */
  CONFLICTED,
  /** It was rolled back, and wrote nothing. */
  ROLLED_BACK,
  /** It took too long, and wrote nothing. */
  EXPIRED
}
