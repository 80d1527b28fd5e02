package io.varve.client;

import org.jspecify.annotations.Nullable;

/**
 * The status of a transaction, as the server keeps it.
 *
 * @param id the id of the transaction
 * @param state whether it is open, and how it ended if not
 * @param revision the revision that it created; null if there is none
 */
public record ClientTransactionStatus(
    String id, ClientTransactionState state, @Nullable Long revision) {}
