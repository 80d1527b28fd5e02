package io.varve.log;

import io.varve.model.api.StoreException;
import java.nio.file.Path;

/** Replicates the log of a store to a cluster of stores, which decide together on its records. */
public interface LogReplication {
  /** Called before the first opening, with the directory of the store locked. */
  default void prepare() {}

  /**
   * Whether the log on the disk of this store may be replayed. If not, the opening replaces it with
   * an empty one.
   */
  default boolean trustsOwnLog() {
    return true;
  }

  /**
   * Called before the opening replaces a damaged or missing log with an empty log. Throws if the
   * records after the revision {@code flushed} cannot be obtained again.
   */
  default void beforeReplacingDamagedLog(long flushed) {}

  /**
   * Returns the revision that the store had flushed when the store recorded {@code position}, or 0
   * if the revision is unknown.
   */
  default long revisionAt(byte[] position) {
    return 0;
  }

  /**
   * Called when the store does not open. Returns a directory in which to open an empty store
   * instead, which lets the process run until another node has sent a copy. Throws {@code failure}
   * if a copy would not remedy the failure.
   */
  default Path placeholderAfter(StoreException failure) {
    throw failure;
  }

  /**
   * Whether every member is known to have the retention settings of this store. If not, these
   * settings must not shorten the history of the cluster.
   */
  default boolean membersAgreeOnRetention() {
    return true;
  }

  /**
   * Whether the store may write records that the preceding release cannot read. This is the only
   * gate for such records. It is cheap to ask, and once it is open, it stays open.
   */
  default boolean allowsNewRecords() {
    return true;
  }

  /**
   * The log that the store appends to. Called at each opening.
   *
   * @param own the log on the disk of this store. It receives the records that the cluster has
   *     committed, and is closed with the returned log
   */
  CommitLog over(CommitLog own);
}
