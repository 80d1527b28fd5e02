package io.varve.migration;

import io.varve.model.status.StorageStats;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.StorageService;

/** Reports a fixed amount of free disk space. */
final class SmallDisk extends ForwardingStorageService {
  private final long freeBytes;

  SmallDisk(StorageService storage, long freeBytes) {
    super(storage);
    this.freeBytes = freeBytes;
  }

  @Override
  public StorageStats stats() {
    StorageStats real = super.stats();
    return new StorageStats(
        real.estimatedVersions(),
        real.liveSstBytes(),
        real.totalSstBytes(),
        freeBytes,
        real.backgroundErrors(),
        real.compactions(),
        real.memory(),
        real.tickers());
  }
}
