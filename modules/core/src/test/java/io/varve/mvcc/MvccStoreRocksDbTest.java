package io.varve.mvcc;

import io.varve.storage.rocksdb.NoLeaks;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests for {@link MvccStore} over RocksDB. */
@ExtendWith(NoLeaks.class)
final class MvccStoreRocksDbTest extends MvccStoreContract {
  @Override
  RestartableStorage newLives() {
    return new RestartableRocksDb(directory);
  }
}
