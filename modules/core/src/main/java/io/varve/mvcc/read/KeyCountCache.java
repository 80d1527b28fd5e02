package io.varve.mvcc.read;

import io.varve.model.status.StorageStats;
import io.varve.storage.StorageService;
import org.jspecify.annotations.Nullable;

/**
 * Remembers the result of {@link KeyCountEstimator} until a flush, a prune or a compaction changes
 * the number of versions or the size of the files. Thread-safe.
 */
public final class KeyCountCache {
  private volatile @Nullable Estimate last;

  private record Estimate(long versions, long sstBytes, long keys) {}

  /**
   * Returns how many keys have flushed versions in {@code storage}. Use a cache for one storage.
   */
  public long get(StorageService storage) {
    StorageStats now = storage.stats(); // first, so that a change during the count is not missed
    Estimate known = last;
    if (known == null
        || known.versions() != now.estimatedVersions()
        || known.sstBytes() != now.totalSstBytes()) {
      known =
          new Estimate(now.estimatedVersions(), now.totalSstBytes(), KeyCountEstimator.of(storage));
      last = known;
    }
    return known.keys();
  }
}
