package io.varve.mvcc;

import io.varve.storage.rocksdb.NoLeaks;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests for {@link OutcomeTable} over RocksDB. */
@ExtendWith(NoLeaks.class)
final class OutcomeTableRocksDbTest extends OutcomeTableContract {
  @Override
  StorageLives newLives() {
    return new RocksDbLives(directory);
  }
}
