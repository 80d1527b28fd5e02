package io.varve.client;

import org.jspecify.annotations.Nullable;

/**
 * A conflict with another transaction that prevented a transaction from committing.
 *
 * @param key the key that both transactions accessed; null if the failed transaction was too old
 *     for the server to determine the key
 * @param kind the kind of conflict, such as {@code READ_WRITE}
 * @param snapshotRevision the revision that the failed transaction read
 * @param conflictRevision the revision that the other transaction created
 */
public record VarveConflict(
    @Nullable VarveKey key, String kind, long snapshotRevision, long conflictRevision) {}
