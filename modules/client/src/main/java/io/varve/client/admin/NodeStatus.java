package io.varve.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of one node and its store.
 *
 * @param problems descriptions of the problems that need attention on the node, most serious first;
 *     empty if the node is healthy
 * @param version the version of Varve that the node runs
 * @param storeId the id of the store, which changes when the store is restored
 * @param state {@code OPEN}, {@code FOLLOWING}, {@code READ_ONLY}, {@code REOPENING}, {@code
 *     RESTORING} or {@code CLOSED}
 * @param revision the newest revision that can be read
 * @param durableRevision the newest revision that survives a power failure
 * @param flushedRevision the newest revision that has been written to SST files
 * @param prunedToRevision the oldest revision at which every key can still be read
 * @param retention the retention settings in effect; null if the server does not report them
 * @param keys the number of keys at {@code keysRevision}, or 0 if they are not counted
 * @param keysRevision the revision at which the keys were counted; null if an older store is only
 *     being read, or if the server does not report this revision
 * @param diskFreeBytes the free space on the file system of the store, in bytes
 * @param json the complete JSON response of the server, including the fields that this record does
 *     not expose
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
  /** Creates the record with an unmodifiable copy of the list. */
  public NodeStatus {
    problems = List.copyOf(problems);
  }
}
