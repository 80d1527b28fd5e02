package io.varve.client;

/**
 * The result of a bulk load.
 *
 * @param operations the number of operations
 * @param chunks the number of commits
 * @param revision the revision of the last commit; 0 if there was none
 */
public record BulkResult(long operations, long chunks, long revision) {}
