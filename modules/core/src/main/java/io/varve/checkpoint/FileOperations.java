package io.varve.checkpoint;

import io.varve.model.Sha256;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs file system operations as steps that a test can observe. Written data is synced when a
 * step returns, but the directory entry is not: syncing the entry takes a {@link #sync} of the
 * directory. Failures throw {@code STORAGE_IO}.
 */
final class FileOperations {
  private static final Logger log = LoggerFactory.getLogger(FileOperations.class);
  private static final int BUFFER_BYTES = 256 * 1024;

  /** Is notified before every step, and may stop the work there by throwing. */
  interface StepListener {
    void before(String what, Path path);
  }

  /** The file system without a listener. */
  static final FileOperations REAL = new FileOperations((_, _) -> {});

  private final StepListener listener;

  FileOperations(StepListener listener) {
    this.listener = listener;
  }

  /** Creates a directory and its parents unless they exist. */
  void createDirectories(Path directory) {
    run("create", directory, () -> Files.createDirectories(directory));
  }

  /** Writes a new file. */
  void write(Path file, byte[] content) {
    run(
        "write",
        file,
        () -> {
          try (FileChannel channel = newFile(file)) {
            Channels.newOutputStream(channel).write(content);
            channel.force(true);
          }
        });
  }

  /** Copies a file to a new one and returns the SHA-256 of the bytes read. */
  String copy(Path from, Path to) {
    MessageDigest hash = Sha256.newDigest();
    run(
        "copy",
        to,
        () -> {
          try (InputStream source = new DigestInputStream(Files.newInputStream(from), hash);
              FileChannel target = newFile(to)) {
            byte[] buffer = new byte[BUFFER_BYTES];
            for (int length = source.read(buffer); length >= 0; length = source.read(buffer)) {
              Channels.newOutputStream(target).write(buffer, 0, length);
            }
            target.force(true);
          }
        });
    return HexFormat.of().formatHex(hash.digest());
  }

  private static FileChannel newFile(Path file) throws IOException {
    return FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
  }

  /** Syncs a file, or the entries of a directory, to stable storage. */
  void sync(Path path) {
    run("sync", path, () -> DurableFiles.sync(path));
  }

  /** Syncs everything below a directory, and the directory last. */
  void syncTree(Path directory) {
    for (Path entry : list(directory)) {
      if (isDirectory(entry)) {
        syncTree(entry);
      } else {
        sync(entry);
      }
    }
    sync(directory);
  }

  /** Gives a file a second name on the same file system. */
  void link(Path existing, Path link) {
    run("link", link, () -> Files.createLink(link, existing));
  }

  /** Renames atomically. A file replaces its target; the new name of a directory must not exist. */
  void rename(Path from, Path to) {
    run("rename", from, () -> Files.move(from, to, StandardCopyOption.ATOMIC_MOVE));
  }

  /** Deletes a directory with all its contents, if it exists. */
  void deleteTree(Path directory) {
    if (exists(directory)) {
      run(
          "delete",
          directory,
          () -> DurableFiles.deleteTree(directory, path -> listener.before("delete", path)));
    }
  }

  /**
   * Deletes a directory like {@link #deleteTree}, but only logs failures. The next start removes
   * the rest.
   */
  void deleteTreeQuietly(Path directory) {
    try {
      deleteTree(directory);
    } catch (StoreException e) {
      log.warn(
          "Cannot remove {}. The next start removes it if it is an unfinished checkpoint or"
              + " restore.",
          directory,
          e);
    }
  }

  /** Lists the entries of a directory, sorted; empty if the directory does not exist. */
  static List<Path> list(Path directory) {
    if (!exists(directory)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.sorted().toList();
    } catch (IOException e) {
      throw failed("list", directory, e);
    }
  }

  static boolean exists(Path path) {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
  }

  static boolean isDirectory(Path path) {
    return Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS);
  }

  static boolean isFile(Path path) {
    return Files.isRegularFile(path, LinkOption.NOFOLLOW_LINKS);
  }

  static String name(Path path) {
    return String.valueOf(path.getFileName());
  }

  static String sha256(Path file) {
    try (InputStream source = Files.newInputStream(file)) {
      return Sha256.of(source, _ -> {});
    } catch (IOException e) {
      throw failed("read", file, e);
    }
  }

  static byte[] read(Path file) {
    try {
      return Files.readAllBytes(file);
    } catch (IOException e) {
      throw failed("read", file, e);
    }
  }

  /** Returns an object that is equal for all hard links to a file. */
  static Object identity(Path file) {
    try {
      BasicFileAttributes attributes =
          Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      return Objects.requireNonNullElse(attributes.fileKey(), file);
    } catch (IOException e) {
      throw failed("read", file, e);
    }
  }

  static long size(Path file) {
    try {
      return Files.size(file);
    } catch (IOException e) {
      throw failed("read", file, e);
    }
  }

  private interface Step {
    void run() throws IOException;
  }

  private void run(String what, Path path, Step step) {
    listener.before(what, path);
    try {
      step.run();
    } catch (IOException e) {
      throw failed(what, path, e);
    }
  }

  private static StoreException failed(String what, Path path, IOException e) {
    return e instanceof ClosedByInterruptException
        ? StoreErrors.shuttingDown()
        : StoreErrors.io(what + " " + path, e.toString(), e);
  }
}
