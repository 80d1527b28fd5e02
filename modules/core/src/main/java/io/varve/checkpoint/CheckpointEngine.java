package io.varve.checkpoint;

import io.varve.storage.StorageService;
import java.nio.file.Path;

/** Opens databases of the storage engine other than the running store. */
public interface CheckpointEngine {
  /**
   * Opens a database without changing it, and shows it as migrated; the engine writes its text log
   * to {@code infoLogDirectory}.
   */
  StorageService openReadOnly(Path database, Path infoLogDirectory);

  /** Opens the copy of a checkpoint for reading and writing, and migrates it. */
  StorageService open(Path database);

  /**
   * Locks a closed database so that it cannot be opened until the returned lock is closed. Throws
   * {@code STORE_LOCKED} if the database is open elsewhere.
   */
  Lock lock(Path database);

  interface Lock extends AutoCloseable {
    @Override
    void close();
  }

  String version();
}
