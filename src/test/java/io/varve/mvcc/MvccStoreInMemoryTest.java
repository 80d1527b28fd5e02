package io.varve.mvcc;

import io.varve.storage.InMemoryStorageService;

/** Tests for {@link MvccStore} over {@link InMemoryStorageService}. */
final class MvccStoreInMemoryTest extends MvccStoreContract {
  @Override
  StorageLives newLives() {
    return new StorageLives.InMemory();
  }
}
