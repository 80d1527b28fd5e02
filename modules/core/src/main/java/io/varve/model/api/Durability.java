package io.varve.model.api;

/**
 * The durability levels. A level determines which failures a commit survives once the commit has
 * returned and is visible to readers.
 */
public enum Durability {
  /**
   * A commit returns after its record in the commit log has been synced to disk. The commit
   * survives a crash of the process and a power failure.
   */
  SYNC_ON_COMMIT,
  /**
   * A commit returns after its record in the commit log has been handed to the operating system.
   * The log is synced to disk periodically, by default every 100 ms. The commit survives a crash of
   * the process, but a power failure can lose the commits since the last completed sync.
   */
  SYNC_ON_INTERVAL,
  /**
   * A commit returns at once, and stays only in the heap until the next flush writes it to disk. A
   * crash of the process or a power failure loses all commits since the last flush.
   */
  FLUSH_ONLY;

  /** Returns whether each commit is written to the commit log before the commit returns. */
  public boolean usesLog() {
    return this != FLUSH_ONLY;
  }

  /** Returns whether readers can see a commit that a power failure could still lose. */
  public boolean visibleBeforeDurable() {
    return this != SYNC_ON_COMMIT;
  }
}
