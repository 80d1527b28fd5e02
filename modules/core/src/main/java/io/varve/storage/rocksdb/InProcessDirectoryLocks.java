package io.varve.storage.rocksdb;

import io.varve.model.StoreErrors;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Gives this process exclusive claims on store directories that it opens or changes, by their real
 * paths. Thread-safe.
 */
final class InProcessDirectoryLocks {
  /*
   * RocksDB locks the file LOCK with a POSIX record lock. Such a lock belongs to the process:
   * closing any descriptor of the file releases it, and a second request by the same process
   * succeeds. So a process has to exclude itself, and must do so before it opens the file.
   */
  private static final Set<Path> CLAIMED = ConcurrentHashMap.newKeySet();

  private InProcessDirectoryLocks() {}

  /**
   * Claims a directory, whether it exists or not. Other paths to the same directory count as the
   * same claim. Throws {@code STORE_LOCKED} if this process has claimed it already, and {@code
   * STORAGE_IO}.
   */
  static Claim claim(Path directory) {
    Path real;
    try {
      real = real(directory.toAbsolutePath());
    } catch (IOException e) {
      throw StoreErrors.io("resolve directory " + directory, e.toString(), e);
    }
    if (!CLAIMED.add(real)) {
      throw StoreErrors.storeOpenHere(directory.toString());
    }
    return new Claim(real);
  }

  private static Path real(Path absolute) throws IOException {
    try {
      return absolute.toRealPath();
    } catch (NoSuchFileException e) {
      Path parent = absolute.getParent();
      if (parent == null) {
        throw e;
      }
      return real(parent).resolve(absolute.getFileName()).normalize();
    }
  }

  /** An exclusive claim on a directory within this process, until it is closed. */
  static final class Claim implements AutoCloseable {
    private final Path real;
    private final AtomicBoolean given = new AtomicBoolean();

    private Claim(Path real) {
      this.real = real;
    }

    /** Releases the directory. Idempotent. */
    @Override
    public void close() {
      if (given.compareAndSet(false, true)) {
        CLAIMED.remove(real);
      }
    }
  }
}
