package io.varve.store;

import io.varve.checkpoint.CheckpointEngine;
import io.varve.migration.Migrations;
import io.varve.storage.StorageService;
import io.varve.storage.rocksdb.RocksDbLock;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import java.nio.file.Path;
import java.util.concurrent.locks.Lock;

/** Opens checkpoints with the settings of the store, but a small cache, since each is read once. */
public final class RocksDbCheckpointEngine implements CheckpointEngine {
  private static final long CACHE_BYTES = 8L << 20;

  private final RocksDbSettings settings;

  public RocksDbCheckpointEngine(RocksDbSettings store) {
    this.settings = store.withBlockCacheBytes(CACHE_BYTES);
  }

  @Override
  public StorageService openReadOnly(Path database, Path infoLogDirectory) {
    return Migrations.viewEvenIfNewer(
        RocksDbStorageService.openReadOnly(settings.withDirectory(database), infoLogDirectory));
  }

  @Override
  public StorageService open(Path database) {
    return Migrations.openCopy(settings.withDirectory(database));
  }

  @Override
  public Lock lock(Path database) {
    return RocksDbLock.take(database)::close;
  }

  @Override
  public String version() {
    return RocksDbStorageService.engineVersion();
  }
}
