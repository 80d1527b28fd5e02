package io.varve.etcd.backend;

/** One opening of the store. Once it is closed, its calls fail. Thread-safe. */
public interface Store {
  /** The newest visible revision. */
  long revision();

  /** The revision of the last compaction, and at least 1. No watch may start below it. */
  long compacted();

  /** The oldest revision that can be read: it is neither compacted nor pruned. */
  long floor();

  /** The oldest revision at which every watch can start. Most can start earlier. */
  long watchFloor();

  /** Opens the newest visible state. */
  Snapshot snapshot();

  /**
   * Opens an earlier state. It, or its reads, throw {@link EtcdError#COMPACTED} if that is pruned.
   * Throws {@link EtcdError#FUTURE_REVISION}.
   */
  Snapshot snapshotAt(long revision);

  Transaction begin();

  /**
   * Follows the changes of {@code keys} after a visible revision.
   *
   * @param onChange called when there may be something to take; it must not block
   */
  Subscription subscribe(KeyInterval keys, long afterRevision, Runnable onChange);

  /** Whether {@link Transaction#writeState} was committed since it was created or restored. */
  boolean isInitialized();

  /** Whether the log no longer has the newest revision, so that no watch could start there. */
  boolean isNewestTrimmed();

  /** Keeps the log of the newest revision, until this has been called twice more. */
  void pinNewest();

  /** Whether it orders commits: it is alone or leads its cluster, and has not failed. */
  boolean isLeading();

  boolean isClosed();

  boolean isDiskFull();

  /** The bytes of its files. */
  long sizeBytes();
}
