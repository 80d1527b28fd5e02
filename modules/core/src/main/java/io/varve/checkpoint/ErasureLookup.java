package io.varve.checkpoint;

import io.varve.model.StoreId;
import java.util.List;

/**
 * Finds the erasures that a server's continuous backup knows. A restore asks when it replaces no
 * store of the same lineage, because a checkpoint or a backup file cannot know later erasures.
 * Thread-safe.
 */
@FunctionalInterface
public interface ErasureLookup {
  /** The lookup of a server without a continuous backup. */
  ErasureLookup NONE = (_, _) -> List.of();

  /**
   * Returns the last erasure of each store of a lineage, if it came after {@code revision}; the
   * newest first. Throws {@code BACKUP_UNAVAILABLE}.
   */
  List<RestoreSource.LaterErasure> after(StoreId lineageId, long revision);
}
