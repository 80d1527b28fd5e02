package io.varve.txn;

import io.varve.log.WriteSet;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.history.Attribution;
import io.varve.model.history.ChangePage;
import io.varve.model.history.Provenance;
import io.varve.mvcc.read.Snapshot;
import io.varve.txn.CommitRequest.Owner;
import io.varve.txn.buffer.TransactionBuffer;
import io.varve.txn.event.PhaseTimes;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A serializable transaction of the part of Varve that owns a range, such as a block of a chain.
 *
 * <p>Because the transaction counts as having read the whole range, its reads need no tracking, and
 * several threads may read at once. The transaction may write the keys of its owner, and the owner
 * is responsible for limiting its size. The transaction must be closed.
 */
public final class OwnedRangeTransaction implements AutoCloseable {
  private final TransactionHost host;
  private final Snapshot snapshot;
  private final String owner;
  private final KeyRange range;

  OwnedRangeTransaction(TransactionHost host, Snapshot snapshot, String owner, KeyRange range) {
    this.host = host;
    this.snapshot = snapshot;
    this.owner = owner;
    this.range = range;
  }

  /** Returns the state that the transaction reads, which may not be visible yet. Thread-safe. */
  public ReadView view() {
    return new SnapshotReadView(snapshot, host.limits());
  }

  /**
   * Returns the state that the transaction reads, as a snapshot without the limits on keys. The
   * snapshot is closed with this transaction.
   */
  public Snapshot snapshot() {
    return snapshot;
  }

  /** Gives every later commit a revision above {@code revision}. Throws as a commit does. */
  public void skipRevisionsUpTo(Revision revision) {
    host.committer().skipRevisionsUpTo(revision);
  }

  /**
   * Returns the first changes of {@code part} after {@code since}, as {@link Snapshot#changes}
   * does.
   */
  public ChangePage changes(KeyRange part, Revision since, ScanOptions options) {
    return snapshot.changes(part, since, options);
  }

  /**
   * Orders {@code writes}, which lie in the range. The next transaction sees them at once, so both
   * transactions can share a sync. Throws TRANSACTION_CONFLICT if the range has changed meanwhile,
   * and the errors of {@link Transaction#commit}.
   *
   * @return a task that waits until the writes, and all commits that were read, are visible. The
   *     task returns the revision of the commit, or the revision that was read if there are no
   *     writes. The task throws STORE_UNAVAILABLE if the outcome is unknown
   */
  public Supplier<Revision> commit(
      WriteSet writes, String label, @Nullable Attribution attribution) {
    Revision read = snapshot.revision();
    if (writes.isEmpty()) {
      return () -> {
        host.committer().requireVisible(read);
        return read;
      };
    }
    TransactionBuffer reads = new TransactionBuffer(host.limits(), true, _ -> {});
    reads.read(range);
    var provenance = new Provenance(null, label, attribution);
    var asOwner = new Owner(owner, null);
    var request =
        new CommitRequest(
            writes, List.of(), provenance, reads, snapshot, asOwner, PhaseTimes.NONE, null);
    return host.committer().order(request);
  }

  /** Commits like {@link #commit(WriteSet, String, Attribution)}, without an author. */
  public Runnable commit(WriteSet writes, String label) {
    Supplier<Revision> visible = commit(writes, label, null);
    return () -> {
      var _ = visible.get();
    };
  }

  @Override
  public void close() {
    snapshot.close();
  }
}
