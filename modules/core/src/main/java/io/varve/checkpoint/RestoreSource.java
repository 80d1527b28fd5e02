package io.varve.checkpoint;

import io.varve.model.LimitErrors;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A backup outside the checkpoint directory, which can replace the store. {@link CheckpointService}
 * lets the source write a database next to the store, and replaces the store only if the database
 * was written successfully.
 */
public interface RestoreSource {
  /**
   * Returns a name for the source and for the restore target within the source, without reading the
   * source. A restore at startup is performed only once for each name.
   */
  String name();

  /** Returns the name that this source would have without its target, or null if it has none. */
  default @Nullable String nameWithoutTarget() {
    return null;
  }

  /**
   * Writes a verified database with everything up to its revision in SST files. Throws {@code
   * BACKUP_DAMAGED}, {@code BACKUP_NOT_FOUND}, {@code BACKUP_UNAVAILABLE}, {@code UNKNOWN_FORMAT}
   * or {@code DISK_FULL}; the caller then deletes the files that were written.
   *
   * @param database an empty directory on the disk of the store
   */
  Copy copyTo(Path database);

  /**
   * The database that a source has written.
   *
   * @param id the id of the checkpoint that the database is based on
   * @param revision the revision whose state the database has
   * @param ceiling the highest revision that the backup shows to have been reserved
   * @param time the time up to which the database contains every commit
   * @param warnings a sentence for each fault of the source, and another sentence if a fault
   *     prevented restoring the newest state
   * @param laterErasures the last erasure of each store of the same lineage in the source, if it
   *     came after {@code revision}; the newest first
   */
  record Copy(
      String id,
      Revision revision,
      long ceiling,
      Instant time,
      List<String> warnings,
      List<LaterErasure> laterErasures) {
    /** Describes the copy of an intact source. */
    public Copy(String id, Revision revision, long ceiling, Instant time) {
      this(id, revision, ceiling, time, List.of(), List.of());
    }
  }

  /**
   * An erasure that came after the restored moment.
   *
   * @param source writes a database that knows this erasure and the erasures before it
   */
  record LaterErasure(long revision, RestoreSource source) {}

  /** Throws {@code DISK_FULL} unless the disk of {@code directory} can take a copy of this size. */
  static void requireSpace(Path directory, long bytes) {
    long needed = bytes + (16L << 20); // the engine writes a little when it opens the copy
    long free;
    try {
      free = Files.getFileStore(directory).getUsableSpace();
    } catch (IOException e) {
      throw StoreErrors.io("read the free disk space", e.toString(), e);
    }
    if (free < needed) {
      throw LimitErrors.noSpaceToRestore(needed, free);
    }
  }
}
