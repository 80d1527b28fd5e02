package io.varve.txn.event;

/** How a transaction ended. */
public enum TransactionOutcome {
  /** The writes of the transaction are visible, or the transaction had no writes. */
  COMMITTED,
  /** The transaction conflicted with another transaction. */
  CONFLICT,
  /** The owner rolled the transaction back, or the code in the transaction threw an exception. */
  ABORTED,
  /** The transaction was open for longer than its timeout. */
  EXPIRED,
  /** The commit failed, or its outcome is unknown. */
  ERROR
}
