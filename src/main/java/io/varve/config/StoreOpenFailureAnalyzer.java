package io.varve.config;

import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Explains why the store could not be opened and what to do, in place of a stack trace. */
final class StoreOpenFailureAnalyzer extends AbstractFailureAnalyzer<StoreException> {
  @Override
  protected @Nullable FailureAnalysis analyze(Throwable rootFailure, StoreException cause) {
    String action =
        cause.context().get(StoreErrors.REMEDY) instanceof String remedy
            ? remedy
            : actionFor(cause.code());
    return action == null ? null : new FailureAnalysis(cause.getMessage(), action, cause);
  }

  private static @Nullable String actionFor(ErrorCode code) {
    return switch (code) {
      case DATA_DIRECTORY_NOT_WRITABLE ->
          "Let the user that runs Varve write to the directory, or set varve.data-dir"
              + " (VARVE_DATA_DIR) to another one.";
      case NOT_A_VARVE_STORE ->
          "Set varve.data-dir (VARVE_DATA_DIR) to an empty directory or to a Varve store."
              + " Nothing was changed.";
      case UNKNOWN_FORMAT ->
          "Start that version of Varve, or name another store with varve.data-dir"
              + " (VARVE_DATA_DIR) or another checkpoint with varve.restore (VARVE_RESTORE)."
              + " Nothing was changed.";
      case STORE_LOCKED ->
          "Stop the other process or application context, or set varve.data-dir"
              + " (VARVE_DATA_DIR) to another directory.";
      case STORAGE_CORRUPTED ->
          "Start once with --varve.restore= and the URL or file of a backup, or the"
              + " name of a checkpoint. Keep a copy of the damaged directory until the"
              + " restore has succeeded. If an earlier start has restored the same backup"
              + " or checkpoint, delete the file db/RESTORED first.";
      case CHECKPOINT_NOT_FOUND ->
          "Set varve.restore (VARVE_RESTORE) to the name of a directory in"
              + " varve.checkpoint.dir, or remove it to start with the store as it is. Nothing"
              + " was changed.";
      case CHECKPOINT_DAMAGED ->
          "Set varve.restore (VARVE_RESTORE) to another checkpoint, or remove it to start with"
              + " the store as it is. Nothing was changed.";
      case BACKUP_NOT_FOUND, BACKUP_DAMAGED ->
          "Change varve.restore (VARVE_RESTORE) or varve.restore-to, or remove them to start with"
              + " the store as it is. Nothing was changed.";
      case BACKUP_KEY_MISSING ->
          "Correct varve.backup.keyset-file, and start again. Nothing was changed.";
      case BACKUP_UNAVAILABLE ->
          "Correct the problem with the backup, and start again. Nothing was changed.";
      case DISK_FULL ->
          "Free disk space or enlarge the volume, and start again. Nothing was changed.";
      case STORE_UNAVAILABLE -> "Correct the settings of the nodes. Nothing was changed.";
      case STORAGE_IO ->
          "Check the system log for disk errors, and check that the disk is not full.";
      default -> null;
    };
  }
}
