package io.varve.checkpoint;

import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The kinds of directories that look like a data directory, but must never be changed. */
public enum StoreCopy {
  /** A checkpoint, in any place and under any name, or an unpacked backup file. */
  CHECKPOINT(
      "The directory is a checkpoint, which is never changed. To write, restore the checkpoint:"
          + " copy it to checkpoints/<id> in another data directory, and start the server there"
          + " with varve.restore=<id>, or call restoreCheckpoint in the library."),

  /** A store that a restore has set aside. Its commit log has stayed in the data directory. */
  REPLACED(
      "The directory is a store that a restore has replaced, and is never changed. To write, return"
          + " to that store as \"After a restore\" in docs/operate/backup.md describes.");

  private final String reason;

  StoreCopy(String reason) {
    this.reason = reason;
  }

  /**
   * Returns the kind of copy in {@code directory}, or null if the directory has no copy. A copy
   * that an earlier version has opened for writing has become a store, and may have later commits.
   */
  public static @Nullable StoreCopy at(Path directory) {
    if (!FileOperations.exists(directory.resolve(DataDirectoryRestore.DATABASE))
        || Stream.of("db/LOCK", "SYNCED")
            .map(directory::resolve)
            .anyMatch(FileOperations::exists)) {
      return null;
    } else if (OfflineVerifier.isCheckpoint(directory)) {
      return CHECKPOINT;
    }
    Path parent = real(directory).getParent();
    return parent != null && parent.endsWith(CheckpointRestorer.REPLACED) ? REPLACED : null;
  }

  private static Path real(Path directory) {
    try {
      return directory.toRealPath();
    } catch (IOException e) {
      throw StoreErrors.io("resolve directory " + directory, e.toString(), e);
    }
  }

  /** Returns the default directory of the commit log of the {@link #REPLACED} store. */
  public static Path logOfReplaced(Path directory) {
    return real(directory).resolve("../../log").normalize();
  }

  /** Says that the copy is never changed, and how to get a store that accepts writes. */
  public String reason() {
    return reason;
  }

  /** Returns the error for an attempt to change the copy. */
  public StoreException refusal() {
    return StoreErrors.unavailable(reason);
  }
}
