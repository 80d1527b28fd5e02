package io.varve.client;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of restoring a checkpoint or a backup.
 *
 * @param storeId the new id of the store
 * @param revision the revision whose state the store has now
 * @param replacedCheckpoint the id of a new checkpoint with the replaced store; null if none was
 *     needed
 * @param warnings the damage that the restore has met in the backup, and whether that has cost the
 *     newest state
 * @param json the server's whole response, with the members that have no component here
 */
public record RestoreReport(
    String storeId,
    long revision,
    @Nullable String replacedCheckpoint,
    List<String> warnings,
    String json) {
  /** Copies the list. */
  public RestoreReport {
    warnings = List.copyOf(warnings);
  }
}
