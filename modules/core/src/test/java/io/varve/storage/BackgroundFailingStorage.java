package io.varve.storage;

import io.varve.model.status.StorageStats;
import org.jspecify.annotations.NullMarked;

/** Can be told to have failed in the background, as an engine does in a compaction. */
@NullMarked
public final class BackgroundFailingStorage extends ForwardingStorageService {
  private volatile boolean failed;

  /** All is well at first. */
  public BackgroundFailingStorage(StorageService delegate) {
    super(delegate);
  }

  /** From now on it tells of an error in its background work. */
  public void failInBackground() {
    failed = true;
  }

  @Override
  public StorageStats stats() {
    StorageStats stats = super.stats();
    return new StorageStats(
        stats.estimatedVersions(),
        stats.liveSstBytes(),
        stats.totalSstBytes(),
        stats.diskFreeBytes(),
        failed ? 1 : stats.backgroundErrors(),
        stats.compactions(),
        stats.memory(),
        stats.tickers());
  }
}
