package io.varve.txn.event;

/** How a transaction ended. */
public enum TransactionOutcome {
  /** Its writes are visible, or it had none. */
  COMMITTED,
  /** It conflicted with another transaction. */
  CONFLICT,
  /** Its owner rolled it back, or the code in it threw. */
  ABORTED,
  /** It was open for longer than its timeout. */
  EXPIRED,
  /** Its commit failed, or its outcome is unknown. */
  ERROR
}
