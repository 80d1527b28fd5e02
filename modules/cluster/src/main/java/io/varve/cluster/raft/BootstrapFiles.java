package io.varve.cluster.raft;

import io.varve.model.StoreErrors;
import io.varve.model.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The files beside a Raft log that record how its cluster began. Failures throw {@code STORAGE_IO}.
 */
public record BootstrapFiles(Path directory) {
  private static final String FORMING = "FORMING";
  private static final String AWAITED = "AWAITED";

  /** Whether the local store is the origin of a cluster that this node has not yet seen formed. */
  public boolean isFounder() {
    return Files.exists(directory.resolve(FORMING));
  }

  /** Sets {@link #isFounder} on stable storage. */
  public void setFounder(boolean isFounder) {
    if (isFounder) {
      DurableFiles.write(directory.resolve(FORMING), new byte[0]);
    } else {
      DurableFiles.delete(directory.resolve(FORMING));
    }
  }

  /** Returns the nodes whose cluster this node has waited to join while it was empty. */
  public List<String> awaited() {
    Path file = directory.resolve(AWAITED);
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw StoreErrors.io("read " + AWAITED, String.valueOf(e.getMessage()), e);
    }
  }

  /** Sets {@link #awaited} on stable storage. */
  public void setAwaited(List<String> nodeIds) {
    DurableFiles.write(
        directory.resolve(AWAITED), String.join("\n", nodeIds).getBytes(StandardCharsets.UTF_8));
  }
}
