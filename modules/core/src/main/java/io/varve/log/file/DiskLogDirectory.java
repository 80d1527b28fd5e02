package io.varve.log.file;

import io.varve.log.LogIdentity;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Stores logs in a directory of the file system, which is created together with the first log.
 * Several stores may share the directory.
 */
public record DiskLogDirectory(Path directory) implements LogDirectory {
  @Override
  public Claim claim(LogIdentity identity, boolean mayCreate) throws IOException {
    String name = identity.directoryName();
    return mayCreate || Files.isDirectory(directory.resolve(name))
        ? LogLock.acquire(directory, name)
        : () -> {};
  }

  /** The absolute path where logs are looked for. */
  @Override
  public String toString() {
    return directory.toAbsolutePath().toString();
  }

  @Override
  public LogFiles open(LogIdentity identity) throws IOException {
    return new DiskLogFiles(directory.resolve(identity.directoryName()));
  }

  @Override
  public void delete(String name) throws IOException {
    Path doomed = directory.resolve(name);
    if (!Files.isDirectory(doomed) || LogLock.isOpenElsewhere(directory, name)) {
      return;
    }
    for (String file : new DiskLogFiles(doomed).list()) {
      Files.delete(doomed.resolve(file));
    }
    Files.delete(doomed);
    LogLock.deleteIfUnheld(directory, name);
    DurableFiles.sync(directory);
  }
}
