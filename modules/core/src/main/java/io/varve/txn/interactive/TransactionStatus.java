package io.varve.txn.interactive;

import io.varve.model.Revision;
import io.varve.txn.TransactionState;
import io.varve.txn.conflict.Conflict;
import io.varve.txn.options.Isolation;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The status of a transaction, as reported to clients.
 *
 * @param lease its options and lease while it is open, else null
 * @param commit the result of its commit, or null if it is not committed
 * @param conflicts the conflicts that ended it, or none
 */
public record TransactionStatus(
    String id,
    TransactionState state,
    @Nullable Lease lease,
    @Nullable CommittedTransaction commit,
    List<Conflict> conflicts) {
  /**
   * The options and lease of an open transaction.
   *
   * @param label the label given by the client, or null
   * @param snapshot the revision it reads
   * @param expiresAt when it expires and is rolled back
   */
  public record Lease(
      Isolation isolation, @Nullable String label, Revision snapshot, Instant expiresAt) {}

  static TransactionStatus committed(CommittedTransaction commit) {
    return new TransactionStatus(commit.id(), TransactionState.COMMITTED, null, commit, List.of());
  }

  static TransactionStatus ended(String id, TransactionState state, List<Conflict> conflicts) {
    return new TransactionStatus(id, state, null, null, conflicts);
  }
}
