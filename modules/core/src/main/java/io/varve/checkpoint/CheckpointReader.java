package io.varve.checkpoint;

import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.mvcc.read.StateDigest;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageService;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads the databases of checkpoints and stores without changing them. Thread-safe. */
public final class CheckpointReader {
  /** Opens a database without changing it, like {@link CheckpointEngine#openReadOnly}. */
  private final BiFunction<Path, Path, StorageService> opening;

  public CheckpointReader(CheckpointEngine engine) {
    this(engine::openReadOnly);
  }

  CheckpointReader(BiFunction<Path, Path, StorageService> opening) {
    this.opening = opening;
  }

  /**
   * Verifies a copy as {@link #verifyChecksums} does, and returns a digest of its state at {@code
   * revision}. Also throws the errors of {@link StateDigest#of}.
   */
  StateDigest verifyAndDigest(Path database, Revision revision) {
    return reading(database, storage -> StateDigest.of(verified(storage), revision));
  }

  /**
   * Reads every block of every file of a copy that the engine has created. Throws {@code
   * STORAGE_CORRUPTED} if a checksum does not match or the copy does not open, and {@code
   * SHUTTING_DOWN} once the thread is interrupted.
   */
  public void verifyChecksums(Path database) {
    var _ = reading(database, CheckpointReader::verified);
  }

  private static StorageService verified(StorageService storage) {
    for (StorageFile file : storage.files()) {
      if (Thread.currentThread().isInterrupted()) {
        throw StoreErrors.shuttingDown();
      }
      storage.verify(file);
    }
    return storage;
  }

  /** Opens a database for the time of {@code work}. */
  <T extends @Nullable Object> T reading(Path database, Function<StorageService, T> work) {
    Path infoLogs = newTemporaryDirectory();
    try (StorageService storage = opening.apply(database, infoLogs)) {
      return work.apply(storage);
    } finally {
      FileOperations.REAL.deleteTreeQuietly(infoLogs);
    }
  }

  private static Path newTemporaryDirectory() {
    try {
      return Files.createTempDirectory("varve-checkpoint-");
    } catch (IOException e) {
      throw StoreErrors.io("create a temporary directory", e.toString(), e);
    }
  }
}
