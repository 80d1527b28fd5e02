package io.varve.txn.conflict;

import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.TransactionErrors;
import io.varve.model.api.StoreException;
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

  /** Returns a conflict in which no other transaction is known. */
  public static Conflict of(@Nullable Key key, ConflictKind kind, long snapshot, long revision) {
    return new Conflict(key, kind, new Revision(snapshot), new Revision(revision), null, null);
  }

  /** Describes the conflict to the user in a sentence. */
  public String describe() {
    return switch (kind) {
      case TOO_OLD ->
          "The transaction read revision %s; conflicts are remembered from revision %s on. Run it again."
              .formatted(snapshotRevision, conflictRevision);
      case EXPIRED -> "Key " + key + " expired after this transaction began. Run it again.";
      case LEASE_LOST -> "The lease on " + key + " ended before this transaction could commit.";
      case RANGE -> describeWrite(key + " in a scanned range");
      case WRITE_WRITE, READ_WRITE -> describeWrite(String.valueOf(key));
    };
  }

  private String describeWrite(String subject) {
    return "Key %s was written at revision %s, after this transaction's snapshot %s."
        .formatted(subject, conflictRevision, snapshotRevision);
  }
}
