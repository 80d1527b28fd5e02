package io.varve.log;

import io.varve.model.StoreId;
import org.jspecify.annotations.Nullable;

/**
 * Prevents the log from trimming the records that a backup does not have yet, up to a size limit.
 * The pin survives a reopening of the store. Until the backup has reported its position, the whole
 * log counts as not backed up. Thread-safe.
 */
public final class BackupPin {
  private record Position(StoreId storeId, long revision, long uploaded) {}

  private final long maxBytes;
  private volatile @Nullable Position position;
  private volatile boolean isSuspended;

  /** Creates a pin that stops protecting the log once the log exceeds {@code maxBytes}. */
  public BackupPin(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /**
   * Lets the log of a store be trimmed up to {@code revision}.
   *
   * @param uploaded the newest revision in the backup, which is {@code revision} or a later one
   */
  public void moveTo(StoreId storeId, long revision, long uploaded) {
    position = new Position(storeId, revision, uploaded);
  }

  /** Whether the backup is known to have the log of a store up to {@code revision}. */
  public boolean isUploaded(StoreId storeId, long revision) {
    Position now = position;
    return now != null && now.storeId.equals(storeId) && now.uploaded >= revision;
  }

  /**
   * Suspends or resumes the pin. A suspended pin protects no records, which is needed when disk
   * space is short and the backup is failing.
   */
  public void setSuspended(boolean suspended) {
    isSuspended = suspended;
  }

  /** Trims as {@link CommitLog#trimBelow} does, but keeps the records that the backup needs. */
  public void trim(StoreId storeId, CommitLog log, long revision, LogRetention keep) {
    log.trimBelow(unpinned(storeId, revision), keep);
    long keepBytes = Math.max(maxBytes, keep.keepBytes());
    log.trimBelow(revision, new LogRetention(keep.keepAge(), keepBytes).atAnyAge());
  }

  /** Predicts a {@link #trim} that keeps nothing else, as {@link CommitLog#baseAfterTrim} does. */
  public long baseAfterTrim(StoreId storeId, CommitLog log, long revision, boolean isSealed) {
    return Math.max(
        log.baseAfterTrim(unpinned(storeId, revision), 0, isSealed),
        log.baseAfterTrim(revision, maxBytes, isSealed));
  }

  /** Lowers {@code revision} to the newest revision that the backup no longer needs. */
  private long unpinned(StoreId storeId, long revision) {
    Position now = position;
    long uploaded = now == null || !now.storeId.equals(storeId) ? 0 : now.revision;
    return isSuspended ? revision : Math.min(revision, uploaded);
  }
}
