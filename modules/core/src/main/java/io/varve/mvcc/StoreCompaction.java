package io.varve.mvcc;

import io.varve.model.api.StoreException;

/** Compacts the SST files of one open store. Thread-safe. */
public final class StoreCompaction {
  private final StoreParts parts;

  StoreCompaction(StoreParts parts) {
    this.parts = parts;
  }

  /**
   * Rewrites all SST files to free the space of removed rows. Blocks. Throws SHUTTING_DOWN if the
   * store closes meanwhile.
   */
  public void compact() {
    compacting(parts.garbage::compactAll);
  }

  /**
   * Sets whether heavy writes may postpone the compaction of level 0, which is allowed by default.
   * Called by one thread at a time.
   */
  public void allowPostponedCompaction(boolean allowed) {
    parts.maintenance.allowPostponedCompaction(allowed);
  }

  /** Sets by how many bytes the store may grow before it gives up history. */
  public void setHeadroomBytes(long bytes) {
    parts.garbage.setHeadroomBytes(bytes);
  }

  /** Whether {@link #compactGarbage} would do anything. */
  public boolean isWorthCompacting(long freeBytes) {
    return parts.state.isLive() && parts.garbage.isWorthCompacting(freeBytes);
  }

  /**
   * Compacts like {@link #compact}, but rewrites files only if at least a quarter of their content
   * is removed rows, and if the files fit into {@code freeBytes}. Returns the bytes of all SST
   * files afterwards.
   */
  public long compactGarbage(long freeBytes) {
    compacting(() -> parts.garbage.compact(freeBytes));
    return parts.storage.stats().totalSstBytes();
  }

  private void compacting(Runnable compaction) {
    parts.state.requireLive();
    try {
      compaction.run();
    } catch (StoreException e) {
      parts.state.requireNotClosed();
      throw e;
    }
  }

  /** Bytes of the idempotency records and expiries that were removed since the store was opened. */
  public long removedMetaBytes() {
    return parts.idempotency.expiredBytes() + parts.expiries.removedBytes();
  }

  /**
   * Returns the bytes of the finished jobs that flushes have deleted since the store was opened.
   */
  public long finishedJobBytes() {
    return parts.garbage.finishedJobBytes();
  }
}
