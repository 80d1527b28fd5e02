package io.varve.backup;

import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Creates the errors of continuous backups. No message contains a credential. */
final class BackupErrors {
  private static final int MAX_LISTED = 20;

  private BackupErrors() {}

  /** The storage at {@code url} cannot be used; {@code reason} includes the remedy. */
  static StoreException unavailable(String url, String reason) {
    return StoreErrors.of(
        ErrorCode.BACKUP_UNAVAILABLE, "Cannot use the backup at %s. %s".formatted(url, reason));
  }

  /**
   * The object at {@code path} differs from the object that was written; {@code how} continues the
   * sentence.
   */
  static StoreException damaged(String path, String how) {
    return StoreErrors.of(
        ErrorCode.BACKUP_DAMAGED, "Object %s of the backup %s.".formatted(path, how));
  }

  /** Returns the message of a {@code BACKUP_DAMAGED} error. Rethrows any other error. */
  static String damageOf(StoreException e) {
    if (e.code() != ErrorCode.BACKUP_DAMAGED) {
      throw e;
    }
    return e.detail();
  }

  /** Returns the result of {@code read}, or nothing if it throws {@code BACKUP_DAMAGED}. */
  static <T> Optional<T> unlessDamaged(Supplier<T> read) {
    try {
      return Optional.of(read.get());
    } catch (StoreException e) {
      var _ = damageOf(e);
      return Optional.empty();
    }
  }

  /** Each of the {@code problems} is a sentence about one object or store. */
  static StoreException damaged(Collection<String> problems) {
    String listed = problems.stream().limit(MAX_LISTED).collect(Collectors.joining(" "));
    return StoreErrors.of(
        ErrorCode.BACKUP_DAMAGED,
        listed
            + (problems.size() > MAX_LISTED
                ? " There are %s more.".formatted(problems.size() - MAX_LISTED)
                : "")
            + " A running server uploads the objects again if its store still has their data."
            + " Otherwise put back intact copies, or restore to another moment; see"
            + " \"Errors\" in docs/operate/backup.md.");
  }

  static StoreException forked(long revision, long agreed) {
    return StoreErrors.of(
        ErrorCode.BACKUP_DAMAGED,
        ("The backup has two histories at revision %s: two copies of the store have written to it."
                + " Restore to revision %s or earlier, or delete the log objects of one copy.")
            .formatted(revision, agreed));
  }

  static StoreException unencrypted(StoreId storeId) {
    return StoreErrors.of(
        ErrorCode.BACKUP_UNAVAILABLE,
        ("The backup of store %s is not encrypted, and a keyset is configured. Set"
                + " varve.backup.allow-unencrypted until the plain objects have aged out, or set"
                + " another varve.backup.url.")
            .formatted(storeId));
  }

  /** A restore would destroy commits; {@code error} says why the backup lacks them. */
  static StoreException incomplete(long revision, String error) {
    return StoreErrors.of(
        ErrorCode.BACKUP_UNAVAILABLE,
        ("The backup cannot restore revision %s, so this restore could not be undone. Nothing was"
                + " changed. %s To give up the commits that the backup lacks, add --force"
                + " (force=true).")
            .formatted(revision, error));
  }

  static StoreException noStore(String url) {
    return notFound("There is no backup at %s. Check the bucket and the path.".formatted(url));
  }

  static StoreException severalStores(String url, List<StoreId> stores) {
    return notFound(
        "%s has the backups of several stores: %s. Name one, as in %s/%s; varve backup list %s shows what each covers."
            .formatted(url, stores, url, stores.getFirst(), url));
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

  static StoreException inOtherStore(RestoreTarget target, StoreId asked, StoreId other) {
    return notFound(
        ("The backup of store %s does not cover %s, but the backup of store %s does. Run varve"
                + " restore --from %s, or end varve.restore with /%s.")
            .formatted(asked, target, other, other, other));
  }

  static StoreException wrongClock(RestoreTarget target, long before) {
    return notFound(
        ("The state at %s is unknown, because a wrong clock has dated the commits after revision"
                + " %s. Restore to a revision instead; varve log lists them.")
            .formatted(target, before));
  }

  static StoreException lost(RestoreTarget target, long last) {
    return notFound(
        ("The store lost its state of %s in a crash. The last revision before the loss"
                + " is %s; restore to that revision.")
            .formatted(target, last));
  }

  static StoreException skipped(RestoreTarget target, long before) {
    return notFound(
        "The store skipped %s. The revision before it is %s; restore to that revision."
            .formatted(target, before));
  }

  private static StoreException notFound(String detail) {
    return StoreErrors.of(ErrorCode.BACKUP_NOT_FOUND, detail);
  }
}
