package io.varve.cluster.replica;

import io.varve.cluster.model.ClusterSettings;
import io.varve.model.StoreErrors;
import io.varve.model.io.DurableFiles;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records, across restarts, that the store of this node has commits that its cluster lacks. Unlike
 * a store in {@link Quarantine}, such a store is never replaced, because it may hold the only copy
 * of acknowledged writes. Thread-safe.
 */
public final class DivergenceMarker {
  private static final Logger log = LoggerFactory.getLogger(DivergenceMarker.class);

  private static final String MARKER = "DIVERGED";

  /** What clients and the health of the node are told. */
  public static final String REFUSAL =
      "This node has commits that its cluster lacks, and serves no requests. Its log has the"
          + " remedy. Use another node.";

  private final ClusterSettings settings;

  private volatile boolean isFound;
  private volatile Runnable listener = () -> {};

  DivergenceMarker(ClusterSettings settings) {
    this.settings = settings;
  }

  /** Whether a divergence is recorded beside the Raft log in {@code raftDirectory}. */
  public static boolean isRecordedIn(Path raftDirectory) {
    return Files.exists(raftDirectory.resolve(MARKER));
  }

  /** Throws {@code STORE_UNAVAILABLE} if an earlier run has found a divergence. */
  void requireNoneRecorded() {
    if (isRecordedIn(settings.directory())) {
      throw StoreErrors.unavailable(explanation());
    }
  }

  /** Calls {@code found} when a divergence is found. It must not block. */
  public void onFound(Runnable found) {
    listener = found;
  }

  /** Whether the store must neither be served nor changed. */
  public boolean isFound() {
    return isFound;
  }

  /**
   * Takes this node out of its cluster. Throws {@code STORAGE_IO} if the marker cannot be written;
   * the node then stays out until the process ends.
   *
   * @param evidence a sentence that says how the leader contradicts the store
   */
  public synchronized void report(String evidence) {
    if (!isFound) {
      isFound = true;
      listener.run();
      log.error("{} {}", evidence, explanation());
      DurableFiles.write(
          settings.directory().resolve(MARKER), (evidence + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Reports a divergence if the commit times of a revision differ. A time below 1 is unknown. */
  public void compare(long revision, long ownTimeMs, long clusterTimeMs) {
    if (ownTimeMs > 0 && clusterTimeMs > 0 && ownTimeMs != clusterTimeMs) {
      report(
          "Revision %s was committed at %s on this node, but at %s in the cluster."
              .formatted(
                  revision, Instant.ofEpochMilli(ownTimeMs), Instant.ofEpochMilli(clusterTimeMs)));
    }
  }

  /**
   * Reports a divergence if this node committed a revision before the cluster can have committed
   * it.
   */
  public void compareWithEarliest(long revision, long ownTimeMs, long earliestTimeMs) {
    if (ownTimeMs > 0 && ownTimeMs < earliestTimeMs) {
      report(
          "Revision %s was committed at %s on this node, but not before %s in the cluster."
              .formatted(
                  revision, Instant.ofEpochMilli(ownTimeMs), Instant.ofEpochMilli(earliestTimeMs)));
    }
  }

  private String explanation() {
    return ("Node %s has commits that its cluster lacks, probably because another node was restored"
            + " from an old copy of its disk. This node keeps its store, and stays out of the"
            + " cluster. To save these commits, start it on a port that no client uses, with"
            + " varve.cluster.enabled=false and varve.recovery.leave-cluster=true, and read"
            + " them with varve log. Then add the node again with an empty data directory.")
        .formatted(settings.nodeId());
  }
}
