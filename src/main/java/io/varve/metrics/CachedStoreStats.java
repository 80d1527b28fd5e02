package io.varve.metrics;

import io.varve.checkpoint.Checkpoint;
import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.CheckpointService;
import io.varve.model.StoreException;
import io.varve.model.history.RetentionStatus;
import io.varve.mvcc.read.KeyCounter;
import io.varve.store.StoreManager;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Numbers that need the disk, read periodically on a separate thread: a scrape must never wait for
 * a disk, least of all one that hangs. Written by one thread, read by all.
 */
public final class CachedStoreStats {
  private final StoreManager sessions;
  private final CheckpointService checkpoints;

  private volatile @Nullable RetentionStatus retention;
  private volatile int checkpointCount;
  private volatile @Nullable CheckpointManifest newest;

  /** Readings from these sources; there are none yet. */
  public CachedStoreStats(StoreManager sessions, CheckpointService checkpoints) {
    this.sessions = sessions;
    this.checkpoints = checkpoints;
  }

  /** Continues the count of the keys; see {@link KeyCounter#advance}. */
  public void refreshKeys() {
    sessions.latest().store().keyCounter().advance();
  }

  /** Reads how far history reaches. Costs a few seeks for each retention rule. */
  public void refreshRetention() {
    try {
      retention = sessions.store().retention().status();
    } catch (StoreException _) {
      // The store is not open; the last reading stands.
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

  /** Returns the last count of the keys; not a number before the first count is complete. */
  double keys() {
    KeyCounter.Result counted = sessions.latest().store().keyCounter().last();
    return counted.revision() == null ? Double.NaN : counted.keys();
  }

  int checkpointCount() {
    return checkpointCount;
  }

  /** Returns the manifest of the newest checkpoint that has a readable one, or null. */
  @Nullable CheckpointManifest newestCheckpoint() {
    return newest;
  }
}
