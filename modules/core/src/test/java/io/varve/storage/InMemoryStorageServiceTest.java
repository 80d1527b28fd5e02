package io.varve.storage;

import io.varve.storage.InMemoryStorageService.State;
import java.nio.file.Path;

/** Tests for {@link InMemoryStorageService}. */
final class InMemoryStorageServiceTest extends StorageServiceContract {
  private final State state = new State();

  @Override
  protected StorageService open(Path directory) {
    return InMemoryStorageService.over(state);
  }
}
