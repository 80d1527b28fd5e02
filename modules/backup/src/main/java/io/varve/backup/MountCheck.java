package io.varve.backup;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.InstantSource;
import java.util.Collection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses to use a backup directory whose volume is not mounted, because the backup would continue
 * on the local disk. The first write puts a marker into the directory, and a file of the server
 * remembers the newest marker that the server has seen. Thread-safe.
 */
final class MountCheck {
  /*
   * A device's name could not serve as the marker, because it may change with each mount. The mere
   * existence of a marker is not enough either: a server that once started before the mount has
   * left a marker beneath the mount point. So each marker has a generation, and an older generation
   * is refused. A newer generation is accepted, because another node of the cluster may have begun
   * it on a new volume.
   */

  private static final Logger log = LoggerFactory.getLogger(MountCheck.class);

  /** The marker is a directory, with an empty directory whose name is the generation. */
  private static final String MARKER = ".varve";

  private final Path root;
  private final DirectoryObjectStore directory;
  private final Path knownDirectoriesFile;
  private final InstantSource clock;

  /** The newest generation that this server has seen, or 0. */
  @GuardedBy("this")
  private long knownGeneration;

  /**
   * Checks the directory {@code root}.
   *
   * @param knownDirectoriesFile has a line for each marker that this server has seen
   */
  MountCheck(Path root, Path knownDirectoriesFile, InstantSource clock) {
    this.root = root.toAbsolutePath();
    this.directory = new DirectoryObjectStore(this.root);
    this.knownDirectoriesFile = knownDirectoriesFile;
    this.clock = clock;
    this.knownGeneration = readKnownGeneration(knownDirectoriesFile, this.root);
  }

  synchronized void requireMounted() {
    Path marker = root.resolve(MARKER);
    long generation = newest(directory.list(MARKER, "").keySet());
    if (generation == 0 && Files.isDirectory(marker)) {
      beginGeneration(); // an operator has accepted this volume
    } else if (generation > knownGeneration) {
      remember(generation);
    } else if (generation < knownGeneration) {
      throw BackupErrors.unavailable(
          "file:" + root,
          ("The directory no longer shows the backup that this server has used. Mount its volume"
                  + " again, and check that it is accessible. To use the directory as it is now"
                  + " instead, %s %s as the user of the server.")
              .formatted(generation == 0 ? "run mkdir -p" : "delete what is in", marker));
    }
  }

  synchronized void markIfNew() {
    if (knownGeneration == 0) {
      beginGeneration();
    }
  }

  /** The generation is a time, so that it also exceeds the generations that other nodes know. */
  @GuardedBy("this")
  private void beginGeneration() {
    long generation = Math.max(clock.millis(), knownGeneration + 1);
    directory.createDirectory(MARKER + "/" + ObjectNames.format(generation));
    remember(generation);
  }

  /** A full local disk must not stop the backup, so a failure is only logged. */
  @GuardedBy("this")
  private void remember(long generation) {
    knownGeneration = generation;
    try {
      Files.writeString(
          knownDirectoriesFile,
          ObjectNames.format(generation) + " " + root + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND,
          StandardOpenOption.SYNC);
    } catch (IOException e) {
      log.warn(
          "Cannot write {}, so the next start does not notice if {} is not mounted: {}",
          knownDirectoriesFile,
          root,
          e.toString());
    }
  }

  private static long readKnownGeneration(Path file, Path root) {
    try {
      return newest(
          Files.readAllLines(file).stream()
              .map(line -> line.split(" ", 2))
              .filter(fields -> fields.length == 2 && fields[1].equals(root.toString()))
              .map(fields -> fields[0])
              .toList());
    } catch (NoSuchFileException _) {
      return 0;
    } catch (IOException e) {
      log.warn(
          "Cannot read {}, so a missing volume may not be noticed; delete the file: {}",
          file,
          e.toString());
      return 0;
    }
  }

  private static long newest(Collection<String> generations) {
    return ObjectNames.parse(generations, 1).mapToLong(name -> name[0]).max().orElse(0);
  }
}
