package io.varve.txn;

/** The state of a transaction. All but the first two are final. */
public enum TransactionState {
  /** It takes reads and writes. */
  ACTIVE,
  /** Its commit is under way. */
  COMMITTING,
  /** It is committed. */
  COMMITTED,
  /** Its commit was refused because of a conflict. */
  CONFLICTED,
  /** It was rolled back. */
  ROLLED_BACK,
  /** It was open for too long and was rolled back. */
  EXPIRED
}
