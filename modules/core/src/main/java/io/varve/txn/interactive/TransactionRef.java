package io.varve.txn.interactive;

/**
 * Identifies a transaction by its id and the client that began it, so that clients find only their
 * own transactions. The owner is empty if clients do not authenticate.
 */
public record TransactionRef(String owner, String id) {}
