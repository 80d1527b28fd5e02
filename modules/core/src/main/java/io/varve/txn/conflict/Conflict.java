package io.varve.txn.conflict;

import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.TransactionErrors;
import io.varve.model.api.StoreException;
import io.varve.mvcc.expiry.Expiry;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A conflict that stopped a transaction from committing.
 *
 * @param key the key on which both conflict, or null if the transaction was too old to check; for
 *     {@code LEASE_LOST} the name of the lock or the queue
 * @param snapshotRevision the revision that this transaction read
 * @param conflictRevision the revision of the other transaction; for {@code TOO_OLD} the oldest
 *     snapshot that can still be checked; for {@code EXPIRED} the revision that wrote the key
 * @param transactionId the id of the other transaction, or null
 * @param label the label of the other transaction, or null
 */
public record Conflict(
    @Nullable Key key,
    ConflictKind kind,
    Revision snapshotRevision,
    Revision conflictRevision,
    @Nullable String transactionId,
    @Nullable String label) {
  /**
   * Returns the error for an interactive transaction that was ended by these conflicts. There must
   * be at least one conflict.
   */
  public static StoreException error(List<Conflict> conflicts) {
    return TransactionErrors.endedByConflict(conflicts.getFirst().describe(), conflicts);
  }

  /**
   * Returns the conflict between a transaction that read {@code snapshot} and the expiry of a key.
   */
  public static Conflict with(Expiry expiry, long snapshot) {
    return new Conflict(
        expiry.key(), ConflictKind.EXPIRED, new Revision(snapshot), expiry.revision(), null, null);
  }

  /** Describes the conflict to the user in a sentence. */
  public String describe() {
    if (kind == ConflictKind.TOO_OLD) {
      return "The transaction read revision "
          + snapshotRevision
          + "; conflicts are remembered from revision "
          + conflictRevision
          + " on. Run it again.";
    }
    if (kind == ConflictKind.EXPIRED) {
      return "Key " + key + " expired after this transaction began. Run it again.";
    }
    if (kind == ConflictKind.LEASE_LOST) {
      return "The lease on " + key + " ended before this transaction could commit.";
    }
    String subject =
        kind == ConflictKind.RANGE ? "Key " + key + " in a scanned range" : "Key " + key;
    return subject
        + " was written at revision "
        + conflictRevision
        + ", after this transaction's snapshot "
        + snapshotRevision
        + ".";
  }
}
