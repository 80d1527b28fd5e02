package io.varve.model.history;

import io.varve.model.Revision;

/**
 * The writes of a revert.
 *
 * @param target the revision whose state it brings back
 * @param added the number of keys that it creates again
 * @param changed the number of keys that it overwrites
 * @param removed the number of keys that it deletes
 * @param bytes the bytes of the keys and values that it writes
 * @param isTooLarge whether that exceeds the limits of a transaction
 */
public record RevertSummary(
    Revision target, long added, long changed, long removed, long bytes, boolean isTooLarge) {
  /** The number of keys that it writes. */
  public long keys() {
    return added + changed + removed;
  }
}
