package io.varve.mvcc;

import io.varve.storage.InMemoryStorageService;

/** Tests for {@link RevisionHolds} over {@link InMemoryStorageService}. */
final class HoldsInMemoryTest extends HoldsContract {
  @Override
  StorageLives newLives() {
    return new StorageLives.InMemory();
  }
}
