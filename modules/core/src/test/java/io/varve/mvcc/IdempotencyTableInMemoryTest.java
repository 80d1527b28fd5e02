package io.varve.mvcc;

import io.varve.mvcc.idempotency.IdempotencyTable;
import io.varve.storage.InMemoryStorageService;

/** Tests for {@link IdempotencyTable} over {@link InMemoryStorageService}. */
final class IdempotencyTableInMemoryTest extends IdempotencyTableContract {
  @Override
  RestartableStorage newLives() {
    return new RestartableStorage.InMemory();
  }
}
