package io.varve.txn.options;

/** The isolation level of a transaction. */
public enum Isolation {
  /**
   * Transactions behave as if they ran one after the other. Neither write skew nor phantoms can
   * occur.
   */
  SERIALIZABLE,
  /** All reads see one revision and no write is lost; write skew is possible. */
  SNAPSHOT,
  /** All reads see one revision; writes are refused. Never conflicts. */
  READ_ONLY
}
