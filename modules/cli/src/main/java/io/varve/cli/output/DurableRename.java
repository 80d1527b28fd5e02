package io.varve.cli.output;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Objects;

/** Gives a finished file its name, so that a power failure leaves the old or the whole new file. */
public final class DurableRename {
  private DurableRename() {}

  /** Syncs {@code finished}, renames it to {@code target} in the same directory, and syncs that. */
  public static void replace(Path finished, Path target) throws IOException {
    try (FileChannel content = FileChannel.open(finished, StandardOpenOption.WRITE)) {
      content.force(true);
    }
    Files.move(finished, target, StandardCopyOption.ATOMIC_MOVE);
    Path directory = Objects.requireNonNull(target.toAbsolutePath().getParent());
    // Windows cannot open a directory.
    if (directory.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      try (FileChannel entries = FileChannel.open(directory)) {
        entries.force(true);
      }
    }
  }

  /**
   * Writes a text as a whole. A new file is private, and an existing file keeps its owner and
   * permissions.
   */
  public static void write(Path target, String text) throws IOException {
    Path draft =
        Files.createTempFile(
            Objects.requireNonNull(target.toAbsolutePath().getParent()),
            target.getFileName() + ".",
            ".partial");
    try {
      if (Files.exists(target)) {
        Files.copy(
            target, draft, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.COPY_ATTRIBUTES);
      }
      replace(Files.writeString(draft, text), target);
    } finally {
      Files.deleteIfExists(draft);
    }
  }
}
