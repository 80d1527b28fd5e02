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
        stats.memtableBytes(),
        stats.level0Files(),
        stats.level0RoomBytes(),
        stats.pendingCompactionBytes(),
        stats.compactionMs(),
        stats.blockCacheBytes(),
        stats.blockCachePinnedBytes(),
        stats.blockCacheCapacityBytes(),
        stats.tableReaderBytes(),
        stats.liveVersions(),
        stats.runningCompactions(),
        failed ? 1 : stats.backgroundErrors(),
        stats.writesStopped(),
        stats.diskFreeBytes(),
        stats.openHandles(),
        stats.tickers());
  }
}
