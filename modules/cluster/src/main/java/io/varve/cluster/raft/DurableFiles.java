package io.varve.cluster.raft;

import io.varve.model.StoreErrors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;

/** Changes small files atomically and on stable storage. Failures throw {@code STORAGE_IO}. */
public final class DurableFiles {
  private DurableFiles() {}

  /** Creates or replaces {@code file}, and creates its directory if necessary. */
  public static void write(Path file, byte[] content) {
    Path written = file.resolveSibling(file.getFileName() + ".tmp");
    try {
      Files.createDirectories(directoryOf(file));
      Files.write(written, content);
      sync(written);
      Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
      sync(directoryOf(file));
    } catch (IOException e) {
      throw StoreErrors.io("write " + file, String.valueOf(e.getMessage()), e);
    }
  }

  /** Deletes {@code file} if it exists. */
  public static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
      sync(directoryOf(file));
    } catch (IOException e) {
      throw StoreErrors.io("delete " + file, String.valueOf(e.getMessage()), e);
    }
  }

  /** Deletes a directory with its content, if it exists. Does not sync. */
  public static void deleteTree(Path tree) {
    try {
      FileUtils.deleteFully(tree);
    } catch (IOException e) {
      throw StoreErrors.io("delete " + tree, String.valueOf(e.getMessage()), e);
    }
  }

  /** Syncs a file, or the entries of a directory. */
  public static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  private static Path directoryOf(Path file) {
    return file.toAbsolutePath().resolveSibling("");
  }

  /**
   * Whether there is a file below a directory, which need not exist. Also returns true if the
   * directory cannot be examined.
   */
  public static boolean hasFiles(Path directory) {
    try (Stream<Path> entries = Files.walk(directory)) {
      return entries.anyMatch(Files::isRegularFile);
    } catch (IOException | UncheckedIOException _) {
      return Files.exists(directory);
    }
  }
}
