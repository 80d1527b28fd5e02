package io.varve.model;

/** The durability of a commit by the time it is acknowledged and visible. */
public enum Durability {
  /** The log record is on stable storage. */
  SYNC_ON_COMMIT,
  /** The log record is handed to the operating system and synced at an interval. */
  SYNC_ON_INTERVAL,
  /** Nothing: the commit is in the heap until the next flush. */
  FLUSH_ONLY;

  /** Whether commits are written to the commit log. */
  public boolean usesLog() {
    return this != FLUSH_ONLY;
  }

  /** Whether readers may see a commit that a power failure can take back. */
  public boolean visibleBeforeDurable() {
    return this != SYNC_ON_COMMIT;
  }
}
