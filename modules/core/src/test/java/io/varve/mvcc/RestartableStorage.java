package io.varve.mvcc;

import io.varve.storage.InMemoryStorageService;
import io.varve.storage.StorageService;

/** A storage that is opened again after the end of a process. */
interface RestartableStorage {
  /** Opens the storage with the data that the last process left. */
  StorageService open();

  /** Takes the storage away from under the store, as the end of the process does. */
  void crash(StorageService abandoned);

  /** Discards all data. */
  void wipe();

  /** The lives of an {@link InMemoryStorageService}. */
  final class InMemory implements RestartableStorage {
    private InMemoryStorageService.State state = new InMemoryStorageService.State();

    @Override
    public StorageService open() {
      return InMemoryStorageService.over(state);
    }

    @Override
    public void crash(StorageService abandoned) {
      // It is simply forgotten.
    }

    @Override
    public void wipe() {
      state = new InMemoryStorageService.State();
    }
  }
}
