package io.varve.mvcc;

import io.varve.commit.StoreStateMachine;
import io.varve.model.api.StoreException;
import io.varve.mvcc.expiry.ExpiryTable;
import io.varve.mvcc.idempotency.IdempotencyTable;
import io.varve.mvcc.prune.GarbageCompactor;
import io.varve.storage.StorageService;

/** Compacts the SST files of one open store. Thread-safe. */
public final class StoreCompaction {
  private final StoreStateMachine state;
  private final StorageService storage;
  private final IdempotencyTable idempotency;
  private final ExpiryTable expiries;
  private final GarbageCompactor garbage;

  private final MaintenanceCoordinator maintenance;

  StoreCompaction(StoreParts parts) {
    this.state = parts.state;
    this.storage = parts.storage;
    this.idempotency = parts.idempotency;
    this.expiries = parts.expiries;
    this.garbage = parts.garbage;

    this.maintenance = parts.maintenance;
  }

  /**
   * Rewrites all SST files to free the space of removed rows. Blocks. Throws SHUTTING_DOWN if the
   * store closes meanwhile.
   */
  public void compact() {
    compacting(garbage::compactAll);
  }

  /**
   * Sets whether heavy writes may postpone the compaction of level 0, which is allowed by default.
   * Called by one thread at a time.
   */
  public void allowPostponedCompaction(boolean allowed) {
    maintenance.allowPostponedCompaction(allowed);
  }

  /** Sets by how many bytes the store may grow before it gives up history. */
  public void setHeadroomBytes(long bytes) {
    garbage.setHeadroomBytes(bytes);
  }

  /** Whether {@link #compactGarbage} would do anything. */
  public boolean isWorthCompacting(long freeBytes) {
    return state.isLive() && garbage.isWorthCompacting(freeBytes);
  }

  /**
   * Compacts like {@link #compact}, but rewrites files only if at least a quarter of their content
   * is removed rows, and if the files fit into {@code freeBytes}. Returns the bytes of all SST
   * files afterwards.
   */
  public long compactGarbage(long freeBytes) {
    compacting(() -> garbage.compact(freeBytes));
    return storage.stats().totalSstBytes();
  }

  private void compacting(Runnable compaction) {
    state.requireLive();
    try {
      compaction.run();
    } catch (StoreException e) {
      state.requireNotClosed();
      throw e;
    }
  }

  /** Bytes of the idempotency records and expiries that were removed since the store was opened. */
  public long removedMetaBytes() {
    return idempotency.expiredBytes() + expiries.removedBytes();
  }

  /**
   * Returns the bytes of the finished jobs that flushes have deleted since the store was opened.
   */
  public long finishedJobBytes() {
    return garbage.finishedJobBytes();
  }
}
