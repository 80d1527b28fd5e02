package io.varve.txn.event;

/** The phases of a commit, in order. */
public enum CommitPhase {
  /** Waiting for admission: a delay while the engine is behind, or capacity for unflushed data. */
  ADMIT,
  /** Checking for conflicts, before the commit lock is taken. */
  VALIDATE,
  /** Waiting for the commit lock, and for capacity in the log. */
  QUEUE,
  /**
   * Getting a revision and a place in a memtable; if commits are not synced, also all that follows.
   */
  APPLY,
  /** Waiting until the record is in the log, and synced if commits are. */
  WAL,
  /** Waking the committing thread once the record is logged. */
  PUBLISH
}
