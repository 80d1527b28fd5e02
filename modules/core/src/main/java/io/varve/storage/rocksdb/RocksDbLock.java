package io.varve.storage.rocksdb;

import io.varve.model.StoreErrors;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Locks the database in a directory against being opened by any process while its files are
 * changed. Must be closed before the database is opened.
 */
public final class RocksDbLock implements AutoCloseable {
  /*
   * RocksDB locks the file LOCK with a POSIX record lock. Such a lock belongs to the process:
   * closing any descriptor of the file releases it, and a second request by the same process
   * succeeds. So a process has to exclude itself, and must do so before it opens the file.
   */

  /** The locks of this process, by the real paths of their directories. */
  private static final Map<Path, RocksDbLock> CLAIMED = new ConcurrentHashMap<>();

  private final Path real;
  private volatile @Nullable FileChannel channel;

  private RocksDbLock(Path real) {
    this.real = real;
  }

  /**
   * Locks a directory, whether it exists or not, only within this process, for a database that
   * takes the file lock itself. Throws {@code STORE_LOCKED} if this process has the lock already,
   * under any path, and {@code STORAGE_IO}.
   */
  static RocksDbLock inProcess(Path directory) {
    try {
      var lock = new RocksDbLock(real(directory.toAbsolutePath()));
      if (CLAIMED.putIfAbsent(lock.real, lock) != null) {
        throw StoreErrors.storeOpenHere(directory.toString());
      }
      return lock;
    } catch (IOException e) {
      throw StoreErrors.io("resolve directory " + directory, e.toString(), e);
    }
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

  /**
   * Takes the same lock as an open database. If the directory has no database, other processes are
   * not locked out. Throws {@code STORE_LOCKED} if this process or another one has the lock.
   */
  public static RocksDbLock take(Path directory) {
    RocksDbLock lock = inProcess(directory); // or closing the file would unlock it
    try {
      lock.lockFile(directory);
      return lock;
    } catch (RuntimeException | Error e) {
      lock.close();
      throw e;
    }
  }

  private void lockFile(Path directory) {
    Path file = directory.resolve("LOCK");
    if (!Files.isWritable(file)) {
      return; // opening will report it
    }
    try {
      channel = FileChannel.open(file, StandardOpenOption.WRITE);
      if (channel.tryLock() == null) {
        throw StoreErrors.storeLocked(directory.toString(), null);
      }
    } catch (OverlappingFileLockException _) {
      throw StoreErrors.storeLocked(directory.toString(), null);
    } catch (IOException e) {
      // RocksDB on Windows locks the file by letting no other process open it.
      throw DurableFiles.isPosix(file) || e.getClass() != FileSystemException.class
          ? StoreErrors.io("lock " + file, e.toString(), e)
          : StoreErrors.storeLocked(directory.toString(), e);
    }
  }

  /** Releases the lock. Idempotent. */
  @Override
  public void close() {
    try {
      if (channel != null) {
        channel.close();
      }
    } catch (IOException e) {
      throw StoreErrors.io("release its file lock", e.toString(), e);
    } finally {
      CLAIMED.remove(real, this);
    }
  }
}
