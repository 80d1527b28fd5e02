package io.varve.client;

/**
 * The writes of a revert, or those that its dry run has counted.
 *
 * @param revision the revision of the commit, or the revision that was read if nothing was written
 * @param revertedTo the revision whose state is brought back
 * @param added the number of keys that are created again
 * @param changed the number of keys that are overwritten
 * @param removed the number of keys that are deleted
 * @param bytes the bytes of the keys and values that are written
 * @param tooLarge whether a dry run has found the revert larger than a transaction
 */
public record RevertResult(
    long revision,
    long revertedTo,
    long added,
    long changed,
    long removed,
    long bytes,
    boolean tooLarge) {}
