package io.varve.etcd.backend;

import com.google.protobuf.ByteString;
import io.varve.etcd.api.KeyValue;
import java.util.function.LongSupplier;

/**
 * Changes that get one revision. Its reads see every commit that was ordered before it began,
 * durable or not, and none of its own changes. Only one may be open at a time.
 */
public interface Transaction extends Snapshot {
  /**
   * Stores a key, which gets the revision of the commit. Throws {@link EtcdError#REQUEST_TOO_LARGE}
   * if the key or its value exceeds the limits of the store.
   *
   * @param entry has the {@code create_revision} 0 if this commit creates the key
   * @param previousLease the lease that the key has now, or 0
   */
  void put(KeyValue entry, long previousLease);

  /** Stores a key of another etcd as {@link #put} does, but keeps its mod_revision. */
  void putImported(KeyValue entry, long previousLease);

  /** Deletes a key, and takes it off {@code lease} unless that is 0. */
  void delete(ByteString key, long lease);

  void putLease(Lease lease);

  void deleteLease(long id);

  /** Records a compaction at {@code revision}. */
  void compact(long revision);

  /**
   * Records the revision of an imported etcd. Gives the commit a revision above the one that
   * follows it, and compacts all revisions before the commit.
   */
  void continueAbove(long sourceRevision);

  /**
   * Initializes the store, or makes a commit that changes nothing if it is initialized. After a
   * restore, all revisions before this commit are compacted.
   */
  void writeState();

  /**
   * Orders the changes, so that the next transaction sees them.
   *
   * @param author who made them; empty if nobody is known
   * @return waits until the changes, and all that was read, are durable and visible. It returns the
   *     revision of the commit, or {@link #revision} if there were no changes.
   */
  LongSupplier commit(String author);
}
