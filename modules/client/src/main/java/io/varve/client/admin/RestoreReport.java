package io.varve.client.admin;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of restoring a checkpoint or a backup.
 *
 * @param storeId the new id of the store
 * @param revision the revision whose state the store now has
 * @param replacedCheckpoint the id of the checkpoint in which the server saved the replaced store;
 *     null if no such checkpoint was needed, or if a forced restore could not create it
 * @param warnings sentences for the operator: about damage in the backup, about jobs that may run
 *     again, and about erasures that the restore may have missed
 * @param json the complete JSON response of the server, including the fields that this record does
 *     not expose
 */
public record RestoreReport(
    String storeId,
    long revision,
    @Nullable String replacedCheckpoint,
    List<String> warnings,
    String json) {
  /** Creates the record with an unmodifiable copy of the list. */
  public RestoreReport {
    warnings = List.copyOf(warnings);
  }
}
