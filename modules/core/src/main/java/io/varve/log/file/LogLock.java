package io.varve.log.file;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.StoreErrors;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashSet;
import java.util.Set;

/**
 * Reserves the logs of a store for one process, since a copy of its data directory names the same
 * logs. Thread-safe.
 *
 * <p>A file lock keeps other processes out. Such a lock belongs to the whole process, and is
 * released when any descriptor of the file is closed. Within the process, the claims are therefore
 * kept in a table, which is checked first. Files are opened and closed under the lock of this
 * class, because closing one descriptor could otherwise release a lock that was taken through
 * another descriptor.
 */
record LogLock(Path file, FileChannel channel) implements LogDirectory.Claim {
  @GuardedBy("LogLock.class")
  private static final Set<Path> CLAIMED = new HashSet<>();

  /** The lock file of the store that {@code log} belongs to. */
  private static Path file(Path directory, String log) throws IOException {
    String store = log.substring(0, log.indexOf('-'));
    return directory.toRealPath().resolve(store + ".lock");
  }

  /**
   * Claims the logs of the store that {@code log} belongs to; the log need not exist. Throws {@code
   * STORE_LOCKED} if they are open already.
   */
  static synchronized LogLock acquire(Path directory, String log) throws IOException {
    DurableFiles.createDirectories(directory);
    Path file = file(directory, log);
    if (CLAIMED.contains(file)) {
      throw StoreErrors.logLocked(directory.toString());
    }
    var channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (channel.tryLock() == null) {
        throw StoreErrors.logLocked(directory.toString());
      }
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
    CLAIMED.add(file);
    return new LogLock(file, channel);
  }

  /** Whether another process has claimed a log. */
  static synchronized boolean isOpenElsewhere(Path directory, String log) throws IOException {
    Path file = file(directory, log);
    if (CLAIMED.contains(file) || !Files.exists(file)) {
      return false;
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      return channel.tryLock() == null;
    }
  }

  /**
   * Removes the lock file of a store whose last log was deleted, unless this process holds the
   * lock.
   */
  static synchronized void deleteIfUnheld(Path directory, String log) throws IOException {
    Path file = file(directory, log);
    if (!CLAIMED.contains(file)) {
      Files.deleteIfExists(file);
    }
  }

  @Override
  public void close() {
    synchronized (LogLock.class) {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      } finally {
        CLAIMED.remove(file);
      }
    }
  }
}
