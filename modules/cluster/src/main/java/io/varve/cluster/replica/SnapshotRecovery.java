package io.varve.cluster.replica;

import io.varve.checkpoint.DataDirectoryRestore;
import io.varve.model.StoreErrors;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Deals with the Raft snapshots that an earlier process has left in a data directory. */
public final class SnapshotRecovery {
  private SnapshotRecovery() {}

  /**
   * Installs a snapshot that has arrived, and deletes all other snapshot files. Call this before
   * the store is opened or restored, also for a standalone start: the Raft log may already lack the
   * entries that the snapshot covers. Throws {@code STORAGE_IO}.
   */
  public static void run(Path dataDirectory) {
    if (Files.notExists(dataDirectory)) {
      return;
    }
    Path ready = dataDirectory.resolve(SnapshotTransfer.READY);
    if (Files.exists(ready)) {
      DataDirectoryRestore.replace(dataDirectory, ready);
    }
    // Before Ratis deletes a snapshot, it appends ".tmp" and the time to its name.
    try (DirectoryStream<Path> leftovers =
        Files.newDirectoryStream(dataDirectory, SnapshotTransfer.DIRECTORY + "{,.tmp*}")) {
      leftovers.forEach(DurableFiles::deleteTree);
    } catch (IOException e) {
      throw StoreErrors.io("list the files in " + dataDirectory, e.toString(), e);
    }
  }
}
