package io.varve.mvcc;

import io.varve.mvcc.holds.RevisionHolds;
import io.varve.storage.InMemoryStorageService;

/** Tests for {@link RevisionHolds} over {@link InMemoryStorageService}. */
final class HoldsInMemoryTest extends HoldsContract {
  @Override
  RestartableStorage newLives() {
    return new RestartableStorage.InMemory();
  }
}
