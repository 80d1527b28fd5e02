package io.varve.txn;

import io.varve.log.WriteSet;
import io.varve.model.IdempotencyRecord;
import io.varve.model.history.Provenance;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.read.Snapshot;
import io.varve.txn.buffer.TransactionBuffer;
import io.varve.txn.event.PhaseTimes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The input of {@link Committer#commit}.
 *
 * @param idempotencyRecords stored if and only if the writes are committed
 * @param buffer the reads and writes to check for conflicts; null if the writes depend on no read
 * @param snapshot the state that was read; null if and only if {@code buffer} is null
 * @param phases receives the times of the phases
 * @param reservation the priority of the transaction, released once the commit is ordered; or null
 */
record CommitRequest(
    WriteSet writes,
    List<IdempotencyRecord> idempotencyRecords,
    Provenance provenance,
    @Nullable TransactionBuffer buffer,
    @Nullable Snapshot snapshot,
    Owner owner,
    PhaseTimes phases,
    KeyReservations.@Nullable Reservation reservation) {
  /**
   * The owner of a range in whose name a commit is made.
   *
   * @param name the {@linkplain OwnedRange#owner owner}, or null for any other writer
   * @param precondition runs last under the commit lock, and throws to refuse the commit; or null
   */
  record Owner(@Nullable String name, @Nullable Runnable precondition) {
    static final Owner NONE = new Owner(null, null);
  }

  /** Returns a commit of writes that depend on no read and overwrite existing values. */
  static CommitRequest blind(
      WriteSet writes, List<IdempotencyRecord> records, Provenance provenance) {
    return new CommitRequest(
        writes, records, provenance, null, null, Owner.NONE, PhaseTimes.NONE, null);
  }

  /**
   * Whether this commit competes with other writers for its keys, so that a conflict is to be
   * expected.
   */
  boolean isContended() {
    return buffer != null && owner.name == null;
  }
}
