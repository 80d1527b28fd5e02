package io.varve.backup;

import io.varve.model.ErrorCode;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.model.StoreId;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Creates the errors of continuous backups. None of them names a credential. */
final class BackupErrors {
  private BackupErrors() {}

  /** The storage at {@code url} cannot be used; {@code reason} includes the remedy. */
  static StoreException unavailable(String url, String reason) {
    return StoreErrors.of(
        ErrorCode.BACKUP_UNAVAILABLE, "Cannot use the backup at %s. %s".formatted(url, reason));
  }

  /** The object at {@code path} is not what was written; {@code how} continues the sentence. */
  static StoreException damaged(String path, String how) {
    return StoreErrors.of(
        ErrorCode.BACKUP_DAMAGED,
        ("Object %s of the backup %s. Put back an intact copy of it, or restore to a moment that"
                + " does not need it; varve backup list shows the checkpoints.")
            .formatted(path, how));
  }

  static StoreException brokenChain(long last, long next) {
    return StoreErrors.of(
        ErrorCode.BACKUP_DAMAGED,
        ("The log in the backup ends at revision %s and continues after %s: objects are missing."
                + " Put them back, or name revision %s as the target.")
            .formatted(last, next, last));
  }

  static StoreException forked(long revision, long agreed) {
    return StoreErrors.of(
        ErrorCode.BACKUP_DAMAGED,
        ("The backup has two histories at revision %s: two copies of the store have written to it."
                + " Restore to revision %s or earlier, or delete the log objects of one copy.")
            .formatted(revision, agreed));
  }

  /** The backup of a running store has what that store did not write; {@code what} says which. */
  static StoreException foreign(StoreId storeId, String what) {
    return StoreErrors.of(
        ErrorCode.BACKUP_DAMAGED,
        ("The backup of store %s has other content than this store: %s. A copy of the store writes"
                + " there too, this one has lost commits, or the backup is damaged. Restore the"
                + " backup, or restart with another varve.backup.url.")
            .formatted(storeId, what));
  }

  /**
   * A restore would destroy commits; {@code error} says why the backup lacks them, if that is
   * known.
   */
  static StoreException incomplete(long revision, @Nullable String error) {
    return StoreErrors.of(
        ErrorCode.BACKUP_UNAVAILABLE,
        ("The backup cannot restore revision %s yet, so this restore could not be undone. Nothing"
             + " was changed. %s To give up the commits that it lacks, restart with varve.restore"
             + " instead.")
            .formatted(revision, error == null ? "Wait until its checkpoint is uploaded." : error));
  }

  static StoreException noStore(String url) {
    return notFound("There is no backup at %s. Check the bucket and the path.".formatted(url));
  }

  static StoreException severalStores(String url, List<StoreId> stores) {
    return notFound(
        "%s has the backups of several stores: %s. Name one, as in %s/%s; varve backup list shows what each covers."
            .formatted(url, stores, url, stores.getFirst()));
  }

  static StoreException noCheckpoint(StoreId storeId) {
    return notFound(
        ("The backup has no complete checkpoint of store %s. Wait for the first upload, or name"
                + " another store; varve backup list shows them.")
            .formatted(storeId));
  }

  static StoreException notCovered(RestoreTarget target, List<BackupCatalog.Range> ranges) {
    return notFound(
        "The backup does not cover %s. Choose a target within %s."
            .formatted(
                target,
                ranges.stream().map(Object::toString).collect(Collectors.joining(", or "))));
  }

  static StoreException lost(RestoreTarget target, long last) {
    return notFound(
        "The store lost its state of %s in a crash. The last revision before the loss is %s; restore to that one."
            .formatted(target, last));
  }

  static StoreException skipped(RestoreTarget target, long before) {
    return notFound(
        "The store skipped %s. The revision before it is %s; restore to that one."
            .formatted(target, before));
  }

  private static StoreException notFound(String detail) {
    return StoreErrors.of(ErrorCode.BACKUP_NOT_FOUND, detail);
  }
}
