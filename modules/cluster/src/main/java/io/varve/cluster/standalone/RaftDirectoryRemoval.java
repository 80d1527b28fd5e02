package io.varve.cluster.standalone;

import io.varve.model.StoreErrors;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes the Raft directory of a store that has left its cluster. The directory is first renamed,
 * because a part of a Raft log can list members that the whole log has removed. Only the owner of
 * the store's lock may call these methods.
 */
public final class RaftDirectoryRemoval {
  private static final Logger log = LoggerFactory.getLogger(RaftDirectoryRemoval.class);

  private RaftDirectoryRemoval() {}

  static void run(Path raftDirectory) {
    Path removed = renamed(raftDirectory);
    try {
      if (Files.isSymbolicLink(raftDirectory)) {
        log.warn(
            "Only the link {} is removed. Delete the old Raft log in {}, which contains values",
            raftDirectory,
            raftDirectory.toRealPath());
      }
      DurableFiles.rename(raftDirectory, removed);
    } catch (IOException e) {
      throw StoreErrors.io(
          "remove the Raft directory",
          e.getMessage()
              + ". The store has left its cluster, and no longer needs that directory. Delete the"
              + " directory. If it is a mount point, empty it, and set varve.cluster.dir to a"
              + " directory inside it.",
          e);
    }
    finish(raftDirectory);
  }

  /** Finishes a removal that a crash has interrupted, if any. Throws {@code STORAGE_IO}. */
  public static void finish(Path raftDirectory) {
    Path removed = renamed(raftDirectory);
    if (Files.exists(removed)) {
      DurableFiles.deleteTree(removed);
    }
  }

  private static Path renamed(Path raftDirectory) {
    Path absolute = raftDirectory.toAbsolutePath().normalize();
    return absolute.resolveSibling("." + absolute.getFileName() + ".removed");
  }
}
