package io.varve.cli.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/**
 * A temporary file that gets the name of its target only when it is finished, so that a failed
 * command leaves the target intact. Only its owner may read the file. Closing deletes a draft that
 * was not renamed.
 */
public final class DraftFile implements AutoCloseable {
  private final Path target;
  private final Path directory;
  private final Path path;
  private boolean keepsMode;

  /** Creates an empty draft in the directory of {@code target}. */
  public DraftFile(Path target) throws IOException {
    this.target = target;
    this.directory = Objects.requireNonNull(target.toAbsolutePath().getParent());
    this.path = Files.createTempFile(directory, target.getFileName() + ".", ".partial");
    path.toFile().deleteOnExit(); // for Ctrl-C
  }

  /**
   * Writes a text durably and as a whole. A new file is private, and an existing file keeps its
   * owner and permissions.
   */
  public static void write(Path target, String text) throws IOException {
    try (DraftFile draft = new DraftFile(target)) {
      if (Files.exists(target)) {
        Files.copy(
            target,
            draft.path,
            StandardCopyOption.REPLACE_EXISTING,
            StandardCopyOption.COPY_ATTRIBUTES);
      }
      Files.writeString(draft.path, text);
      draft.renameDurably();
    }
  }

  public Path path() {
    return path;
  }

  /** Makes {@link #renameDurably} keep the permissions of an existing target. */
  public void keepMode() {
    keepsMode = true;
  }

  /** Gives a file the permissions of the file that it replaces, if both exist. */
  public static void copyMode(Path old, Path replacement) throws IOException {
    if (isPosix(old) && Files.isRegularFile(old) && Files.isRegularFile(replacement)) {
      Files.setPosixFilePermissions(replacement, Files.getPosixFilePermissions(old));
    }
  }

  private static boolean isPosix(Path path) {
    return path.getFileSystem().supportedFileAttributeViews().contains("posix");
  }

  /** Replaces the target atomically, but without a sync. */
  public void rename() throws IOException {
    Files.move(path, target, StandardCopyOption.ATOMIC_MOVE);
  }

  /** Replaces the target, so that a power failure leaves the old file or the whole new file. */
  public void renameDurably() throws IOException {
    try (FileChannel content = FileChannel.open(path, StandardOpenOption.WRITE)) {
      if (keepsMode) { // only now, because the mode may forbid opening the file
        copyMode(target, path);
      }
      content.force(true);
    }
    rename();
    // Windows cannot open a directory.
    if (isPosix(directory)) {
      try (FileChannel entries = FileChannel.open(directory)) {
        entries.force(true);
      }
    }
  }

  @Override
  public void close() throws IOException {
    Files.deleteIfExists(path);
  }
}
