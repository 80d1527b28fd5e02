package io.varve.client.admin;

/**
 * The result of a prune.
 *
 * @param dryRun whether the versions were only counted, and not removed
 * @param versions the number of versions removed
 * @param bytes the size of the removed keys and values, in bytes
 * @param prunedToRevision the oldest revision at which every key can still be read
 * @param complete whether the prune has processed all versions that it could process
 * @param json the complete JSON response of the server, including the fields that this record does
 *     not expose
 */
public record PruneReport(
    boolean dryRun,
    long versions,
    long bytes,
    long prunedToRevision,
    boolean complete,
    String json) {}
