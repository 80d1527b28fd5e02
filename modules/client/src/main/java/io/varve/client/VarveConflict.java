package io.varve.client;

import org.jspecify.annotations.Nullable;

/**
 * A conflict that kept a transaction from committing.
 *
 * @param key the key that both transactions accessed; null if the transaction was too old to tell
 * @param kind the kind of conflict, such as {@code READ_WRITE}
 * @param snapshotRevision the revision that the transaction read
 * @param conflictRevision the revision of the other transaction
 */
public record VarveConflict(
    @Nullable VarveKey key, String kind, long snapshotRevision, long conflictRevision) {}
