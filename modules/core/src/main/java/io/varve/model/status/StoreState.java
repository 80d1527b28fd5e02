package io.varve.model.status;

/** The state of a store. */
public enum StoreState {
  /** It accepts reads and writes. */
  OPEN,
  /** It accepts reads, and applies the commits of the leader of its cluster. */
  FOLLOWING,
  /** It accepts reads; writes are refused until it is reopened or an operator intervenes. */
  READ_ONLY,
  /** It is being reopened after an error and refuses all calls. */
  REOPENING,
  /** It is being replaced by a checkpoint, or a copy from another node, and refuses all calls. */
  RESTORING,
  /** It is closed and refuses all calls. */
  CLOSED
}
