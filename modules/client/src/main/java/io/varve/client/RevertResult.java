package io.varve.client;

import java.util.List;

/**
 * The writes of a revert, or those that its dry run has counted.
 *
 * @param revision the revision of the commit, or the revision that was read if nothing was written
 * @param revertedTo the revision whose state is brought back
 * @param added the number of keys that are created again
 * @param changed the number of keys that are overwritten
 * @param removed the number of keys that are deleted
 * @param leftAlone the number of keys that differ and stay: those of locks and claims, and those
 *     that were only renewed
 * @param bytes the bytes of the keys and values that are written
 * @param tooLarge whether a dry run has found the revert larger than a transaction
 * @param firstKeys the first 20 keys that a dry run would write; otherwise empty
 */
public record RevertResult(
    long revision,
    long revertedTo,
    long added,
    long changed,
    long removed,
    long leftAlone,
    long bytes,
    boolean tooLarge,
    List<VarveKey> firstKeys) {
  /** Copies the list. */
  public RevertResult {
    firstKeys = List.copyOf(firstKeys);
  }

  /** Returns the number of keys that are written. */
  public long keys() {
    return added + changed + removed;
  }
}
