package io.varve.mvcc;

import io.varve.log.CommitLog;
import io.varve.log.LogCursor;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.history.ClockError;
import io.varve.mvcc.schema.LostRevisionTable;
import java.time.Duration;
import java.util.List;

/**
 * The view of an open store's log that a backup reads. The view includes records of all kinds, but
 * only durable records. Thread-safe.
 */
public final class LogExport {
  private static final Duration VISIBLE_TIMEOUT = Duration.ofSeconds(10);

  private final MvccStore store;
  private final StoreParts parts;

  LogExport(MvccStore store) {
    this.store = store;
    this.parts = store.parts;
  }

  /**
   * Makes every record that was ordered before this call durable, even if the commit log is turned
   * off. Returns the time in ms since 1970 up to which {@link #newest} then includes all records.
   * Throws {@code STORE_UNAVAILABLE} if the store takes no writes, or the records do not become
   * visible in time.
   */
  public long sync() throws InterruptedException {
    long upToMs = store.clock().millis() - 1; // a later record may share this millisecond
    long ordered;
    parts.commitLock.lock(); // a record gets its time before it counts as ordered
    try {
      ordered = store.commits().lastOrdered();
    } finally {
      parts.commitLock.unlock();
    }
    if (!store.awaitVisible(new Revision(ordered), VISIBLE_TIMEOUT)) {
      throw StoreErrors.unavailable("Revision " + ordered + " has not become visible.");
    }
    store.syncLog();
    return upToMs;
  }

  /**
   * The newest durable revision. In a cluster, this is the newest revision that the cluster has
   * committed.
   */
  public long newest() {
    return store.commitReader().newest();
  }

  /** The time of the newest record, durable or not, in ms since 1970. */
  public long lastTimeMs() {
    return parts.log.bounds().lastTimeMs();
  }

  /** The revision above which the log has all records. */
  public long base() {
    return store.commitReader().base();
  }

  /** Reads as {@link CommitLog#readAfter} does. The caller must stop at {@link #newest}. */
  public LogCursor readAfter(long revision) {
    return parts.log.readAfter(revision);
  }

  /**
   * The revisions that were lost in a crash or discarded by a restore. The log has no record of
   * these losses.
   */
  public List<LostRevisionTable.Loss> losses() {
    return parts.lost.losses();
  }

  /** The periods whose commits were timestamped by a wrong clock. */
  public List<ClockError> clockErrors() {
    return parts.snapshots.clockErrors();
  }

  /** The version of the on-disk format that a reader of the records so far must know. */
  public int formatVersion() {
    return parts.format.version();
  }
}
