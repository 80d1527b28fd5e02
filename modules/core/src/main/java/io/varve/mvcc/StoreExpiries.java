package io.varve.mvcc;

import io.varve.memtable.MemTableView;
import io.varve.model.IdempotencyRecord;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.mvcc.expiry.Expiry;
import io.varve.mvcc.idempotency.IdempotencyDrop;
import io.varve.mvcc.read.LatestVersionCheck;
import io.varve.mvcc.read.Snapshot;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

/** Lists and removes the expired items of one open store. Thread-safe. */
public final class StoreExpiries {
  private final IdempotencyDrop drop;
  private final StoreParts parts;

  StoreExpiries(StoreParts parts) {
    this.drop = new IdempotencyDrop(parts.idempotency, parts.clock);
    this.parts = parts;
  }

  /**
   * Removes expired idempotency records and returns their number. Removes nothing while the store
   * accepts no writes.
   */
  public int expireIdempotencyRecords() {
    return parts.state.isLive() ? parts.idempotency.expireOverdue() : 0;
  }

  /** Asks for a flush if {@link MemTableView#hasOverdueRuns}. */
  public void flushOverdueRuns() {
    if (parts.memTables.view().hasOverdueRuns(parts.clock.millis())) {
      parts.commits.requestFlush();
    }
  }

  /** Calls {@link IdempotencyDrop#newOrder}. */
  public IdempotencyRecord newDropOrder(Duration age) {
    return drop.newOrder(age);
  }

  /** Calls {@link IdempotencyDrop#resume}, unless the store is not serving. */
  public long continueDrop(Predicate<byte[]> mayDrop, int maxSteps) {
    return parts.state.isLive() ? drop.resume(mayDrop, maxSteps) : 0;
  }

  /**
   * Returns up to {@code limit} expired versions that the given filter accepts. Returns no versions
   * while the store accepts no writes.
   */
  public List<Expiry> expired(int limit, Predicate<Expiry> wanted) {
    return parts.state.isOpen() ? parts.expiries.due(limit, wanted) : List.of();
  }

  /**
   * Forgets the expired versions that the given filter accepts and that a leader or a mirror has
   * deleted or replaced. Examines the first {@code limit} expired versions that the filter accepts,
   * and returns how many were forgotten.
   */
  public int forgetReplaced(int limit, Predicate<Expiry> wanted) {
    List<Expiry> due = parts.state.isLive() ? parts.expiries.due(limit, wanted) : List.of();
    if (due.isEmpty()) {
      return 0;
    }
    try (Snapshot now = parts.snapshots.newest();
        LatestVersionCheck versions = now.checkVersions(KeyRange.ALL)) {
      List<Expiry> replaced = due.stream().filter(versions::isReplaced).toList();
      if (!replaced.isEmpty()) {
        forgetExpired(replaced, now.revision());
      }
      return replaced.size();
    }
  }

  /**
   * Forgets expired versions that are not the newest of their keys at {@code revision}, once no
   * crash can make them the newest again.
   */
  public void forgetExpired(List<Expiry> done, Revision revision) {
    parts.logSync.sync(revision.value());
    parts.expiries.remove(done);
  }
}
