package io.varve.mvcc;

import io.varve.storage.InMemoryStorageService;

/** Tests for {@link OutcomeTable} over {@link InMemoryStorageService}. */
final class OutcomeTableInMemoryTest extends OutcomeTableContract {
  @Override
  StorageLives newLives() {
    return new StorageLives.InMemory();
  }
}
