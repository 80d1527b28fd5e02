package io.varve.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.SortedMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses to use a backup directory whose volume is not mounted, because the backup would begin
 * anew on the local disk. The first write puts a marker into the directory, and a file of the
 * server remembers that the directory has a marker. A device's name could not serve as the marker,
 * because it may change with each mount. Thread-safe.
 */
final class MountCheckingObjectStore implements ObjectStore {
  private static final Logger log = LoggerFactory.getLogger(MountCheckingObjectStore.class);

  /** The name of the marker, which is an empty directory. */
  private static final String MARKER = ".varve";

  private final ObjectStore objects;
  private final Path root;
  private final Path knownDirectoriesFile;

  private volatile boolean hasSeenMarker;

  /**
   * Checks the directory {@code root}, in which {@code objects} stores its files.
   *
   * @param knownDirectoriesFile has a line for each directory in which this server has seen a
   *     marker
   */
  MountCheckingObjectStore(ObjectStore objects, Path root, Path knownDirectoriesFile) {
    this.objects = objects;
    this.root = root.toAbsolutePath();
    this.knownDirectoriesFile = knownDirectoriesFile;
  }

  private void requireMounted() {
    Path marker = root.resolve(MARKER);
    if (Files.exists(marker)) {
      rememberMarker();
    } else if (hasSeenMarker || isKnownDirectory()) {
      throw BackupErrors.unavailable(
          "file:" + root,
          ("The directory no longer shows the backup that this server has used. Mount its volume"
                  + " again, and check that it is accessible. To begin a new backup there"
                  + " instead, run mkdir -p %s as the user of the server.")
              .formatted(marker));
    }
  }

  private boolean isKnownDirectory() {
    try {
      return Files.readAllLines(knownDirectoriesFile).contains(root.toString());
    } catch (NoSuchFileException _) {
      return false;
    } catch (IOException e) {
      log.warn(
          "Cannot read {}, so a missing volume may not be noticed; delete the file: {}",
          knownDirectoriesFile,
          e.toString());
      return false;
    }
  }

  /** A full local disk must not stop the backup, so a failure is only logged. */
  private synchronized void rememberMarker() {
    if (hasSeenMarker) {
      return;
    }
    hasSeenMarker = true;
    try {
      if (!isKnownDirectory()) {
        Files.writeString(
            knownDirectoriesFile,
            root + "\n",
            StandardOpenOption.CREATE,
            StandardOpenOption.APPEND,
            StandardOpenOption.SYNC);
      }
    } catch (IOException e) {
      log.warn(
          "Cannot write {}, so the next start does not notice if {} is not mounted: {}",
          knownDirectoriesFile,
          root,
          e.toString());
    }
  }

  @Override
  public void create(String path, Content content) {
    requireMounted();
    objects.create(path, content);
    if (!hasSeenMarker) {
      new DirectoryObjectStore(root).createDirectory(MARKER);
      rememberMarker();
    }
  }

  @Override
  public void replace(String path, Content content) {
    requireMounted();
    objects.replace(path, content);
  }

  @Override
  public List<String> directories() {
    requireMounted();
    return objects.directories();
  }

  @Override
  public SortedMap<String, Metadata> list(String directory, String after) {
    requireMounted();
    return objects.list(directory, after);
  }

  @Override
  public <T> T read(String path, Reader<T> reader) {
    requireMounted();
    return objects.read(path, reader);
  }

  @Override
  public void delete(String path) {
    requireMounted();
    objects.delete(path);
  }

  @Override
  public void close() {
    objects.close();
  }
}
