package io.varve.etcd.store;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.KeyValue;
import io.varve.etcd.model.EtcdError;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.model.api.StoreException;
import io.varve.model.history.Attribution;
import io.varve.store.StoreSession;
import io.varve.txn.OwnedRangeTransaction;
import io.varve.txn.options.TransactionLimits;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A transaction whose changes get one revision. Its reads see every commit that was ordered before
 * the transaction began, even if that commit is not durable yet, but do not see the transaction's
 * own changes. Only one such transaction may be open at a time.
 */
public final class RowTransaction extends RowSnapshot {
  private static final String LABEL = "etcd";
  private static final Value ATTACHMENT = Value.EMPTY;

  private final OwnedRangeTransaction transaction;
  private final RowLayout layout;
  private final TransactionLimits limits;
  private final String storeId;
  private final BooleanSupplier isDiskFull;
  private final Map<Key, Write> writes = new LinkedHashMap<>();

  RowTransaction(
      OwnedRangeTransaction transaction,
      StoreSession session,
      RowLayout layout,
      ScanPool pool,
      BooleanSupplier isDiskFull) {
    super(transaction.snapshot(), layout, pool);
    this.transaction = transaction;
    this.layout = layout;
    this.isDiskFull = isDiskFull;
    this.limits = session.transactions().limits();
    this.storeId = session.store().storeId().text();
  }

  /**
   * Stores a key, which gets the revision of the commit. Throws {@link EtcdError#REQUEST_TOO_LARGE}
   * if the key or its value exceeds the limits of the store.
   *
   * @param entry the entry; its {@code create_revision} is 0 if this commit creates the key
   * @param previousLease the lease that the key has now, or 0
   */
  public void put(KeyValue entry, long previousLease) {
    put(entry, RowLayout.encode(entry), previousLease);
  }

  /** Stores a key of another etcd as {@link #put} does, but keeps its mod_revision. */
  public void putImported(KeyValue entry, long previousLease) {
    put(entry, RowLayout.encodeImported(entry), previousLease);
  }

  private void put(KeyValue entry, Value row, long previousLease) {
    ByteString key = entry.getKey();
    if (key.size() > layout.maxKeyBytes() || entry.getValue().size() > limits.maxValueBytes()) {
      throw EtcdError.REQUEST_TOO_LARGE.exception();
    }
    write(layout.rowOf(key), row);
    if (entry.getLease() != previousLease) {
      attach(previousLease, key, null);
      attach(entry.getLease(), key, ATTACHMENT);
    }
  }

  /** Deletes a key, and detaches the key from {@code lease} unless {@code lease} is 0. */
  public void delete(ByteString key, long lease) {
    write(layout.rowOf(key), null);
    attach(lease, key, null);
  }

  private void attach(long lease, ByteString key, @Nullable Value attachment) {
    if (lease != 0) {
      write(layout.attachment(lease, key), attachment);
    }
  }

  public void putLease(Lease lease) {
    write(layout.leaseRow(lease.id()), RowLayout.encode(lease));
  }

  public void deleteLease(long id) {
    write(layout.leaseRow(id), null);
  }

  /** Records a compaction at {@code revision}. */
  public void compact(long revision) {
    write(layout.state(), new StateRow(storeId, revision).encode());
  }

  /**
   * Records the revision of an imported etcd. The commit gets a revision above {@code
   * sourceRevision + 1}, and all revisions before the commit become compacted.
   */
  public void continueAbove(long sourceRevision) {
    long highest = Math.max(sourceRevision, RowLayout.sourceRevisionOf(row(layout.imported())));
    write(layout.imported(), Value.of(Long.toString(highest)));
    try {
      transaction.skipRevisionsUpTo(new Revision(sourceRevision + 1));
    } catch (StoreException e) {
      throw EtcdErrors.translate(e);
    }
    compactAll();
  }

  /**
   * Initializes the store. If the store is already initialized, makes a commit that changes
   * nothing. After a restore, all revisions before this commit become compacted.
   */
  public void writeState() {
    StateRow state = state();
    if (state != null && !state.storeId().equals(storeId)) {
      compactAll();
    } else if (state != null && isDiskFull.getAsBoolean()) {
      write(layout.absentRow(), null);
    } else {
      compact(compactedRevision());
    }
  }

  private void compactAll() {
    write(layout.state(), new StateRow(storeId, null).encode());
  }

  private void write(Key row, @Nullable Value value) {
    writes.remove(row); // its event has the place of the last operation
    writes.put(row, new Write(row, value));
  }

  /**
   * Orders the changes, so that the next transaction sees them.
   *
   * @param author the caller that made the changes; empty if the caller is not known
   * @return a supplier that waits until the changes, and all data that was read, are durable and
   *     visible. The supplier returns the revision of the commit, or {@link #revision} if there
   *     were no changes.
   */
  public LongSupplier commit(String author) {
    WriteSet changes = WriteSet.of(List.copyOf(writes.values()));
    Supplier<Revision> visible =
        EtcdErrors.translating(
            () -> transaction.commit(changes, LABEL, Attribution.of(author, null)));
    return () -> EtcdErrors.translating(visible).value();
  }
}
