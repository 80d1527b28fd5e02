package io.varve.mvcc;

import io.varve.mvcc.idempotency.IdempotencyTable;
import io.varve.storage.rocksdb.NoLeaks;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests for {@link IdempotencyTable} over RocksDB. */
@ExtendWith(NoLeaks.class)
final class IdempotencyTableRocksDbTest extends IdempotencyTableContract {
  @Override
  RestartableStorage newLives() {
    return new RestartableRocksDb(directory);
  }
}
