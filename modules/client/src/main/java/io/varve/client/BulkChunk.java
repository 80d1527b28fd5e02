package io.varve.client;

/**
 * A committed part of a bulk load.
 *
 * @param chunk its number, from 1
 * @param operations the number of its operations
 * @param revision the revision that it created
 * @param operationsPerSecond the rate at which it was written
 * @param operationsSoFar operations of the whole load that are committed so far, this chunk
 *     included
 */
public record BulkChunk(
    long chunk, long operations, long revision, double operationsPerSecond, long operationsSoFar) {}
