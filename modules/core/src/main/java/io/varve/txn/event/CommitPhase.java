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
   * Getting a revision and a place in a memtable. If commits are not synced, this phase also
   * includes all later phases.
   */
  APPLY,
  /**
   * Waiting until the record is in the log, and until the record is synced if commits are synced.
   */
  WAL,
  /** Waking the committing thread once the record is logged. */
  PUBLISH
}
