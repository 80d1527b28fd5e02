package io.varve.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The options of a {@link Watch}, which it needs each time it connects.
 *
 * @param after the position to begin after; null for now, or for a snapshot
 * @param persistent whether to keep trying even after a refusal
 */
record WatchParameters(
    Scan range,
    @Nullable String after,
    boolean snapshot,
    boolean values,
    boolean previous,
    Duration progress,
    long maxCommitBytes,
    @Nullable String mirror,
    boolean persistent) {
  /**
   * Progress intervals without data after which a connection counts as dead. A few reports may be
   * late, or lost in a pause of the server.
   */
  private static final int MISSED_PROGRESS = 3;

  /** Creates the request that resumes after {@code position}. It is sent once. */
  Call call(@Nullable String position) {
    RequestPaths.Query query =
        RequestPaths.scan(range, null)
            .add("after", position)
            .addFlag("snapshot", asksForSnapshot(position))
            .addFlag("previous", previous)
            .add("progress", progress)
            .add("mirror", mirror)
            .add("values", values ? null : false);
    return Call.of("GET", "/v1/watch" + query, Call.Kind.ONCE)
        .header("Accept", "application/x-ndjson");
  }

  boolean asksForSnapshot(@Nullable String position) {
    return snapshot && position == null;
  }

  /** How long a connection may be silent before it counts as dead. */
  Duration silence() {
    return progress.multipliedBy(MISSED_PROGRESS);
  }
}
