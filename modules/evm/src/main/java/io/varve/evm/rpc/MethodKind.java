package io.varve.evm.rpc;

/**
 * The kind of work that a method does. The kind determines the required permission and the thread
 * on which the method runs.
 */
public enum MethodKind {
  /** Reads a few keys. */
  LOOKUP,
  /** Reads a bounded number of keys, such as a whole block, or parses a large request. */
  SCAN,
  /** Runs a contract or searches the chain, which may last until a deadline. */
  CALL,
  /** Submits a signed transaction. */
  SEND,
  /** Uses the keys or the controls of a dev chain. Such calls run one at a time. */
  DEV;

  boolean writes() {
    return this == SEND || this == DEV;
  }
}
