package io.varve.client;

/**
 * The result of a batch.
 *
 * @param revision the revision that the batch created
 * @param durableRevision the newest revision that survives a power failure
 * @param operations the number of operations
 */
public record BatchResult(long revision, long durableRevision, long operations) {}
