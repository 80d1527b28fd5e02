package io.varve.checkpoint;

import io.varve.migration.Formats;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * An existing checkpoint. If the manifest cannot be read, the manifest is null and the checkpoint
 * counts as corrupt.
 */
public record Checkpoint(String id, @Nullable CheckpointManifest manifest) {
  /** Reads the checkpoint in {@code directory}, whose name is its id. */
  static Checkpoint at(Path directory) {
    return new Checkpoint(FileOperations.name(directory), ManifestFile.read(directory));
  }

  /** Whether {@code entry} is a directory with the name of a checkpoint. */
  static boolean isAt(Path entry) {
    return CheckpointId.parse(FileOperations.name(entry)) != null
        && FileOperations.isDirectory(entry);
  }

  long revision() {
    return manifest == null ? 0 : manifest.revision();
  }

  boolean hasOtherFormat() {
    return manifest != null && !Formats.isKnown(manifest.descriptor().formatVersion());
  }
}
