package io.varve.client;

import org.jspecify.annotations.Nullable;

/**
 * The status of a transaction, as recorded by the server.
 *
 * @param id the id of the transaction
 * @param state whether the transaction is still open or, if not, how it ended
 * @param revision the revision that the transaction created, or null if it created no revision
 */
public record ClientTransactionStatus(
    String id, ClientTransactionState state, @Nullable Long revision) {}
