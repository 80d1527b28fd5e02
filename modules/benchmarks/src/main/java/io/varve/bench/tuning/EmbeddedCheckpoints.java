package io.varve.bench.tuning;

import io.varve.checkpoint.CheckpointOrigin;
import io.varve.checkpoint.CheckpointService;
import io.varve.checkpoint.CheckpointSettings;
import io.varve.model.StoreId;
import io.varve.mvcc.MvccStore;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.store.RocksDbCheckpointEngine;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.function.Supplier;

/** Checkpoints of a store in this process. */
final class EmbeddedCheckpoints {

  private final CheckpointService service;

  /** Of the store in use, in {@code directory}. */
  EmbeddedCheckpoints(Path directory, Supplier<MvccStore> store) {
    SecureRandom random = new SecureRandom();
    this.service =
        new CheckpointService(
            store,
            new CheckpointSettings(directory, directory.resolve("checkpoints"), "scale"),
            new RocksDbCheckpointEngine(RocksDbSettings.defaults(directory)),
            InstantSource.system(),
            () -> StoreId.of(random.nextLong()));
  }

  String create() {
    return service.create(CheckpointOrigin.MANUAL).id();
  }

  void delete(String id) {
    service.delete(id);
  }
}
