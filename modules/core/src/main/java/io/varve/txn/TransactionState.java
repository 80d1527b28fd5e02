package io.varve.txn;

/** The state of a transaction. All states except the first two are final. */
public enum TransactionState {
  /** The transaction accepts reads and writes. */
  ACTIVE,
  /** The commit of the transaction is in progress. */
  COMMITTING,
  /** The transaction is committed. */
  COMMITTED,
  /** The commit was refused because of a conflict. */
  CONFLICTED,
  /** The transaction was rolled back. */
  ROLLED_BACK,
  /** The transaction was open for too long, and was rolled back. */
  EXPIRED
}
