package io.varve.checkpoint;

import java.nio.file.Path;

/**
 * The settings of a {@link CheckpointService}.
 *
 * @param directory the directory of checkpoints; created if missing
 * @param varveVersion the version of Varve to write into manifests
 */
public record CheckpointSettings(Path dataDirectory, Path directory, String varveVersion) {
  /** The file in the data directory that lists the backup directories that were used. */
  public static final String BACKUP_DIRECTORIES = "BACKUP_DIRECTORIES";

  /**
   * The directory of the checkpoint that a continuous backup is uploading. The directory is deleted
   * at startup.
   */
  public Path uploadDirectory() {
    return dataDirectory.resolve("upload.tmp");
  }
}
