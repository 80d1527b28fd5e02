package io.varve.client;

/** The isolation level of a transaction. */
public enum VarveIsolation {
  /** Transactions behave as if they ran one after the other. */
  SERIALIZABLE,
  /** All reads see one revision and no write is lost; write skew is possible. */
  SNAPSHOT
}
