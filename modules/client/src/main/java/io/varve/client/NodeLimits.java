package io.varve.client;

/**
 * The limits that a node sets for requests.
 *
 * @param keyBytes the maximum size of a key
 * @param valueBytes the maximum size of a value
 * @param transactionOperations the maximum number of reads and writes in a transaction
 * @param transactionBytes the maximum size of the keys and values that a transaction writes
 * @param json the server's whole response, with the members that have no component here
 */
public record NodeLimits(
    long keyBytes,
    long valueBytes,
    long transactionOperations,
    long transactionBytes,
    String json) {}
