package io.varve.checkpoint;

import io.varve.model.Revision;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;

/**
 * A backup outside the checkpoint directory, which can replace the store. {@link CheckpointService}
 * lets it write a database beside the store, and swaps the two only if that has succeeded.
 */
public interface RestoreSource {
  /**
   * Names the source and the target within it, without reading either. A start restores each name
   * only once.
   */
  String name();

  /**
   * Writes a verified database with everything up to its revision in SST files. Throws {@code
   * BACKUP_DAMAGED}, {@code BACKUP_NOT_FOUND}, {@code BACKUP_UNAVAILABLE}, {@code UNKNOWN_FORMAT}
   * or {@code DISK_FULL}; the caller then deletes what was written.
   *
   * @param database an empty directory on the disk of the store
   */
  Copy copyTo(Path database);

  /**
   * The database that a source has written.
   *
   * @param id the id of the checkpoint that it is based on
   * @param revision the revision whose state it has
   * @param ceiling the highest revision that the backup shows to have been reserved
   * @param time the time up to which it lacks no commit
   * @param warnings a sentence for each fault of the source, and one if it cost the newest state
   */
  record Copy(String id, Revision revision, long ceiling, Instant time, List<String> warnings) {
    /** Describes the copy of an intact source. */
    public Copy(String id, Revision revision, long ceiling, Instant time) {
      this(id, revision, ceiling, time, List.of());
    }
  }

  /** Throws {@code DISK_FULL} unless the disk of {@code directory} can take a copy of this size. */
  static void requireSpace(Path directory, long bytes) {
    CheckpointRestorer.requireSpace(directory, bytes);
  }
}
