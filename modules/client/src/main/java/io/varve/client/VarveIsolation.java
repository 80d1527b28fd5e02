package io.varve.client;

/** The isolation level of a transaction. */
public enum VarveIsolation {
  /** The result is the same as if the transactions had run one at a time, in some order. */
  SERIALIZABLE,
  /**
   * All reads of a transaction see the same revision, and concurrent writes to the same key
   * conflict. Write skew is possible: two transactions can both commit even though each changes a
   * key that the other transaction has read.
   */
  SNAPSHOT
}
