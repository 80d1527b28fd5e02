package io.varve.txn;

import io.varve.log.WriteSet;
import io.varve.model.IdempotencyRecord;
import io.varve.model.history.Attribution;
import io.varve.model.ownership.OwnedRange;
import io.varve.mvcc.read.Snapshot;
import io.varve.txn.buffer.TransactionBuffer;
import io.varve.txn.event.PhaseTimes;
import io.varve.txn.options.TransactionOptions;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The input of {@link Committer#commit}.
 *
 * @param idempotencyRecords stored if and only if the writes are committed
 * @param transactionId the id of the transaction, or null if clients cannot ask for it
 * @param attribution the author and the message of the commit, or null
 * @param buffer the reads and writes to check for conflicts; null if the writes depend on no read
 * @param snapshot the state that was read; null if and only if {@code buffer} is null
 * @param owner the {@linkplain OwnedRange#owner owner of a range} that commits, or null
 * @param precondition runs last under the commit lock, and throws to refuse the commit; or null
 * @param phases receives the times of the phases
 * @param reservation the priority of the transaction, released once the commit is ordered; or null
 */
record CommitRequest(
    WriteSet writes,
    List<IdempotencyRecord> idempotencyRecords,
    @Nullable String transactionId,
    @Nullable String label,
    @Nullable Attribution attribution,
    @Nullable TransactionBuffer buffer,
    @Nullable Snapshot snapshot,
    @Nullable String owner,
    @Nullable Runnable precondition,
    PhaseTimes phases,
    KeyReservations.@Nullable Reservation reservation) {
  /** Returns the commit of a transaction that changes at least one key. */
  static CommitRequest ofTransaction(
      WriteSet writes,
      List<IdempotencyRecord> records,
      TransactionOptions options,
      TransactionBuffer buffer,
      Snapshot snapshot,
      PhaseTimes phases,
      KeyReservations.@Nullable Reservation reservation) {
    return new CommitRequest(
        writes,
        records,
        options.id(),
        options.label(),
        null,
        buffer,
        snapshot,
        null,
        null,
        phases,
        reservation);
  }

  /** Returns a commit of writes that depend on no read and overwrite existing values. */
  static CommitRequest blind(
      WriteSet writes,
      List<IdempotencyRecord> records,
      @Nullable String transactionId,
      @Nullable String label) {
    return new CommitRequest(
        writes, records, transactionId, label, null, null, null, null, null, PhaseTimes.NONE, null);
  }

  /**
   * Returns a copy of this request that conflicts if {@code reads} have changed since {@code
   * state}.
   */
  CommitRequest dependingOn(TransactionBuffer reads, Snapshot state) {
    return new CommitRequest(
        writes,
        idempotencyRecords,
        transactionId,
        label,
        attribution,
        reads,
        state,
        owner,
        precondition,
        phases,
        reservation);
  }

  /** Returns this commit with another attribution. */
  CommitRequest attributedTo(@Nullable Attribution changed) {
    return new CommitRequest(
        writes,
        idempotencyRecords,
        transactionId,
        label,
        changed,
        buffer,
        snapshot,
        owner,
        precondition,
        phases,
        reservation);
  }

  /**
   * Returns a copy of this request that commits as the owner of a range, with an optional
   * precondition.
   */
  CommitRequest byOwner(String name, @Nullable Runnable check) {
    return new CommitRequest(
        writes,
        idempotencyRecords,
        transactionId,
        label,
        attribution,
        buffer,
        snapshot,
        name,
        check,
        phases,
        reservation);
  }

  /**
   * Whether this commit competes with other writers for its keys, so that a conflict is to be
   * expected.
   */
  boolean isContended() {
    return buffer != null && owner == null;
  }
}
