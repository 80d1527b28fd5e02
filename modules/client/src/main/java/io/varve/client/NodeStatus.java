package io.varve.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of one node and its store.
 *
 * @param problems what needs attention on the node, the worst first; empty if it is healthy
 * @param version the version of Varve
 * @param storeId the id of the store, which changes with a restore
 * @param state {@code OPEN}, {@code FOLLOWING}, {@code READ_ONLY}, {@code REOPENING}, {@code
 *     RESTORING} or {@code CLOSED}
 * @param revision the newest revision that can be read
 * @param durableRevision the newest revision that survives a power failure
 * @param flushedRevision the newest revision in the SST files
 * @param prunedToRevision the oldest revision at which every read is exact
 * @param retention the retention in force; null from a server that does not report it
 * @param keys the number of keys at {@code keysRevision}; the server counts them in the background
 * @param keysRevision the revision at which the keys were counted; null until the first count after
 *     a start is complete, when {@code keys} is the number found so far, and from a server that
 *     does not report it
 * @param diskFreeBytes the free space on the file system of the store
 * @param json the server's whole response, with the members that have no component here
 */
public record NodeStatus(
    List<String> problems,
    String version,
    String storeId,
    String state,
    long revision,
    long durableRevision,
    long flushedRevision,
    long prunedToRevision,
    @Nullable RetentionInfo retention,
    long keys,
    @Nullable Long keysRevision,
    long diskFreeBytes,
    String json) {
  /** Copies the list. */
  public NodeStatus {
    problems = List.copyOf(problems);
  }
}
