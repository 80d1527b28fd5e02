package io.varve.mvcc;

import io.varve.mvcc.holds.RevisionHolds;
import io.varve.storage.rocksdb.NoLeaks;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests for {@link RevisionHolds} over RocksDB. */
@ExtendWith(NoLeaks.class)
final class HoldsRocksDbTest extends HoldsContract {
  @Override
  RestartableStorage newLives() {
    return new RestartableRocksDb(directory);
  }
}
