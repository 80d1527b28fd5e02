package io.varve.model.status;

/** The state of a store. */
public enum StoreState {
  /** The store accepts reads and writes. */
  OPEN,
  /** The store accepts reads, and applies the commits of the leader of its cluster. */
  FOLLOWING,
  /** The store accepts reads; writes are refused until it is reopened or an operator intervenes. */
  READ_ONLY,
  /** The store is being reopened after an error and refuses all calls. */
  REOPENING,
  /**
   * The store is being replaced by a checkpoint, or a copy from another node, and refuses all
   * calls.
   */
  RESTORING,
  /** The store is closed and refuses all calls. */
  CLOSED
}
