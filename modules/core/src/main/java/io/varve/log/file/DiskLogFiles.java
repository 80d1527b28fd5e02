package io.varve.log.file;

import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.stream.Stream;

/** The files of a log in a directory of the file system. */
public final class DiskLogFiles implements LogFiles {
  private final Path directory;

  /**
   * Creates an instance for a directory. The directory is created only with the first file, so that
   * looking for a missing log leaves nothing on disk.
   */
  public DiskLogFiles(Path directory) {
    this.directory = directory.toAbsolutePath();
  }

  @Override
  public List<String> list() throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.map(file -> file.getFileName().toString()).toList();
    }
  }

  @Override
  public LogFile open(String name) throws IOException {
    DurableFiles.createDirectories(directory);
    return DiskLogFile.open(directory.resolve(name));
  }

  @Override
  public LogFile openToRead(String name) throws IOException {
    return DiskLogFile.openToRead(directory.resolve(name));
  }

  @Override
  public void rename(String from, String to) throws IOException {
    Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE);
  }

  @Override
  public void delete(String name) throws IOException {
    Files.deleteIfExists(directory.resolve(name));
  }

  @Override
  public void syncDirectory() throws IOException {
    DurableFiles.sync(directory);
  }
}
