package io.varve.model.status;

import io.varve.model.Revision;
import java.util.List;

/**
 * The status of a store at one moment.
 *
 * @param state the state of the store
 * @param stateReason the reason why it is not open, or empty
 * @param revisions its revisions
 * @param unflushed the commits that are only in the heap and the commit log
 * @param snapshots the snapshots, which keep old versions readable
 * @param clockStepsBack how often the clock went back by more than a second
 * @param logBytes disk space of the commit log in bytes
 * @param engine statistics of the storage engine
 */
public record StoreStatus(
    StoreState state,
    String stateReason,
    Revisions revisions,
    Unflushed unflushed,
    Snapshots snapshots,
    long clockStepsBack,
    long logBytes,
    StorageStats engine) {
  /**
   * The revisions that mark the progress of a store.
   *
   * @param visible the newest revision that can be read
   * @param durable the newest revision that survives a power failure
   * @param flushed the newest revision in SST files
   * @param prunedTo the smallest revision at which no read is affected by pruning
   * @param lost revisions that were lost in crashes or replaced by restores
   */
  public record Revisions(
      Revision visible,
      Revision durable,
      Revision flushed,
      Revision prunedTo,
      List<LostRevisions> lost) {}

  /**
   * Commits that are not in SST files yet.
   *
   * @param bytes estimated heap bytes of these commits
   * @param versions versions that they wrote
   * @param oldestMs time of the oldest commit, ms since 1970, or 0 if there is none
   */
  public record Unflushed(long bytes, long versions, long oldestMs) {}

  /**
   * The open snapshots.
   *
   * @param open the number of open snapshots
   * @param oldest the oldest revision in use, or the newest revision if there is none
   * @param oldestReaderNanos age of the oldest reader, excluding holds, or 0; accurate to the
   *     polling interval of this status
   * @param holds the number of holds among them
   */
  public record Snapshots(int open, Revision oldest, long oldestReaderNanos, int holds) {}
}
