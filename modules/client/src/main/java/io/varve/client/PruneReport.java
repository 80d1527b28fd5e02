package io.varve.client;

/**
 * The result of a prune.
 *
 * @param dryRun whether the versions were only counted
 * @param versions the number of versions removed
 * @param bytes the size of the removed keys and values
 * @param prunedToRevision the oldest revision at which every read is exact
 * @param complete whether the prune has processed everything that it can
 * @param json the server's whole response, with the members that have no component here
 */
public record PruneReport(
    boolean dryRun,
    long versions,
    long bytes,
    long prunedToRevision,
    boolean complete,
    String json) {}
