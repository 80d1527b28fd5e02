package io.varve.client.bulk;

/**
 * Reports the progress of a bulk load. A chunk is a group of operations that the server committed
 * together.
 *
 * @param chunk the number of the chunk, starting at 1
 * @param operations the number of operations in the chunk
 * @param revision the revision that the chunk created
 * @param operationsPerSecond the rate at which the server wrote the chunk
 * @param operationsSoFar the number of operations that the load has committed so far, including
 *     this chunk
 */
public record BulkChunk(
    long chunk, long operations, long revision, double operationsPerSecond, long operationsSoFar) {}
