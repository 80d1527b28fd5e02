package io.varve.offline;

import io.varve.checkpoint.CheckpointManifest;
import io.varve.checkpoint.OfflineVerifier;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes how an operator can repair damage to a store.
 *
 * @param intact the checkpoints that can be restored, newest first
 * @param database the directory of the damaged database
 */
record Remedies(List<OfflineVerifier.Result> intact, Path database, boolean isOfCluster) {

  /** The size of an SST file's footer, which contains a random number unique to that file. */
  private static final int FOOTER_BYTES = 53;

  private static final String REPAIR =
      "Delete the file db/SCRUB if it exists, and start the node. The node"
          + " finds the damage, and copies the store from another node.";

  /** The remedy for a store that cannot be used as it is. */
  String replace() {
    if (isOfCluster) {
      return REPAIR;
    }
    CheckpointManifest newest = intact.isEmpty() ? null : intact.getFirst().manifest();
    return newest == null
        ? "No checkpoint here is intact. Start once with --varve.restore= and the URL or file of a"
            + " backup."
        : "Start once with --varve.restore=%s. Commits above revision %s are lost then; a continuous backup may lose fewer."
                .formatted(newest.id(), newest.revision())
            + (wasRestored(newest.id())
                ? " Delete the file db/RESTORED first: a start has restored this checkpoint before."
                : "");
  }

  private boolean wasRestored(String id) {
    try {
      return Files.readAllLines(database.resolve("RESTORED")).contains(id);
    } catch (IOException _) {
      return false; // the file is missing, or the start reports its damage
    }
  }

  /**
   * The remedy for a damaged SST file.
   *
   * @param storeId the id of its store, or null if that cannot be read
   * @param isReadable whether the store opens in spite of the damage
   */
  String ofSst(Path file, @Nullable String storeId, boolean isReadable) {
    if (isOfCluster) {
      return REPAIR;
    }
    for (OfflineVerifier.Result checkpoint : intact) {
      Path copy = checkpoint.directory().resolve("db").resolve(file.getFileName());
      CheckpointManifest manifest = checkpoint.manifest();
      boolean isOfStore = manifest != null && manifest.storeId().equals(storeId);
      if (Files.exists(copy) && (isOfStore || haveSameFooter(file, copy))) {
        return "Copy %s over %s, and start. Nothing is lost.".formatted(copy, file);
      }
    }
    return isReadable
        ? replace()
            + " To save the readable keys first, start as usual and run varve export."
            + " If some keys are affected, run the export twice: with --end below the"
            + " affected keys, and with --start above them."
        : replace();
  }

  private static boolean haveSameFooter(Path file, Path other) {
    try {
      return Arrays.equals(footer(file), footer(other));
    } catch (IOException _) {
      return false;
    }
  }

  private static byte[] footer(Path file) throws IOException {
    try (InputStream content = Files.newInputStream(file)) {
      content.skipNBytes(Files.size(file) - FOOTER_BYTES);
      return content.readAllBytes();
    }
  }
}
