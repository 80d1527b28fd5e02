package io.varve.mvcc;

import io.varve.storage.InMemoryStorageService;

/** Tests for {@link MvccStore} over {@link InMemoryStorageService}. */
final class MvccStoreInMemoryTest extends MvccStoreContract {
  @Override
  RestartableStorage newLives() {
    return new RestartableStorage.InMemory();
  }
}
