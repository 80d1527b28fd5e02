package io.varve.cluster.replica;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The directory in which Ratis collects snapshots, each transfer in a subdirectory of its own.
 * Ratis never deletes the files of a transfer that broke. Those files would take disk space, and
 * keep erased values. Ratis also syncs none of the files. Thread-safe.
 */
final class ArrivingSnapshots {
  /** A transfer that has received no byte for this long is considered broken. */
  static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);

  /** Ratis writes a checksum file beside each file that has arrived completely. */
  private static final String CHECKSUM_SUFFIX = ".md5";

  private final Path directory;
  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private List<Path> ended = List.of();

  /** The sizes of the files when {@link #hasFiles} last saw them change. */
  @GuardedBy("this")
  private Map<Path, Long> sizes = Map.of();

  @GuardedBy("this")
  private long changedNanos;

  ArrivingSnapshots(Path directory, LongSupplier nanoTime) {
    this.directory = directory;
    this.nanoTime = nanoTime;
  }

  Path directory() {
    return directory;
  }

  /**
   * Syncs the complete files in a directory, which need not exist. Deletes their checksum files, so
   * that each file is synced once.
   */
  static void syncCompleteFiles(Path database) throws IOException {
    try (Stream<Path> files = Files.exists(database) ? Files.list(database) : Stream.empty()) {
      for (String name : files.map(Path::toString).toList()) {
        if (name.endsWith(CHECKSUM_SUFFIX)) {
          DurableFiles.sync(Path.of(name.substring(0, name.length() - CHECKSUM_SUFFIX.length())));
          Files.delete(Path.of(name));
        }
      }
    }
  }

  /**
   * Notes that a transfer is complete. Ratis continues no transfer that began before the completed
   * transfer.
   */
  synchronized void noteCompletion() {
    try (Stream<Path> transfers = Files.list(directory)) {
      ended = transfers.toList();
    } catch (IOException | UncheckedIOException _) {
      ended = List.of(); // hasFiles or the next start deletes them
    }
  }

  /**
   * Deletes the transfers that {@link #noteCompletion} saw. Ratis must have moved the completed
   * transfer out of the directory.
   */
  synchronized void deleteEnded() {
    ended.forEach(DurableFiles::deleteTree);
    ended = List.of();
  }

  /**
   * Returns whether the directory has files. Deletes the files if the calls of this method have
   * seen no change for {@link #IDLE_TIMEOUT}.
   */
  synchronized boolean hasFiles() {
    Map<Path, Long> now;
    try (Stream<Path> entries = Files.exists(directory) ? Files.walk(directory) : Stream.empty()) {
      now =
          entries
              .filter(Files::isRegularFile)
              .collect(Collectors.toMap(file -> file, file -> file.toFile().length()));
    } catch (IOException | UncheckedIOException _) {
      return true; // they are changing
    }
    if (!now.equals(sizes)) {
      sizes = now;
      changedNanos = nanoTime.getAsLong();
    } else if (!now.isEmpty() && nanoTime.getAsLong() - changedNanos > IDLE_TIMEOUT.toNanos()) {
      DurableFiles.deleteTree(directory);
      return false;
    }
    return !now.isEmpty();
  }
}
