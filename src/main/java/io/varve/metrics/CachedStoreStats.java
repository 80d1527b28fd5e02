package io.varve.metrics;

import io.varve.checkpoint.Checkpoint;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointService;
import io.varve.model.api.StoreException;
import io.varve.model.history.RetentionStatus;
import io.varve.store.StoreManager;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Caches statistics that require disk access. A separate thread refreshes them periodically,
 * because a scrape must never wait for a disk, which may hang. One thread writes the values, and
 * any thread may read them.
 */
public final class CachedStoreStats {
  private final StoreManager sessions;
  private final CheckpointService checkpoints;

  private volatile @Nullable RetentionStatus retention;
  private volatile int checkpointCount;
  private volatile @Nullable CheckpointManifest newest;

  /** Creates an empty cache of the statistics of these sources. */
  public CachedStoreStats(StoreManager sessions, CheckpointService checkpoints) {
    this.sessions = sessions;
    this.checkpoints = checkpoints;
  }

  /** Reads how far back history reaches. This costs a few seeks for each retention rule. */
  public void refreshRetention() {
    try {
      retention = sessions.store().retention().status();
    } catch (StoreException _) {
      // The store is not open; the last reading stays in effect.
    }
  }

  /** Returns the last reading of the retention, or null before the first. */
  @Nullable RetentionStatus retention() {
    return retention;
  }

  public void refreshCheckpoints() {
    List<Checkpoint> found = checkpoints.list();
    checkpointCount = found.size();
    newest =
        found.stream().map(Checkpoint::manifest).filter(Objects::nonNull).findFirst().orElse(null);
  }

  int checkpointCount() {
    return checkpointCount;
  }

  /** Returns the newest readable manifest of a checkpoint, or null. */
  @Nullable CheckpointManifest newestCheckpoint() {
    return newest;
  }
}
