package io.varve.etcd.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.etcd.model.EtcdError;
import io.varve.etcd.model.KeyInterval;
import io.varve.feed.Watcher;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ownership.OwnedRange;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.read.LogPins;
import io.varve.store.StoreSession;
import io.varve.txn.OwnedRangeTransaction;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BooleanSupplier;

/**
 * The reserved range of the etcd API in one session of the store. Once that session has ended, all
 * calls fail. Every method of this package that can fail throws {@link
 * io.varve.etcd.model.EtcdException}. Thread-safe.
 */
public final class SessionStore {
  private final StoreSession session;
  private final MvccStore store;
  private final RowLayout layout;
  private final ScanPool pool;
  private final BooleanSupplier isDiskFull;

  /** The log pins of the last two calls of {@link #pinNewest}, the older pin first. */
  @GuardedBy("this")
  private final Queue<LogPins.Pin> pins = new ArrayDeque<>();

  private volatile boolean isInitialized;

  /** Creates the store. {@code isDiskFull} reports whether puts are refused for lack of space. */
  public SessionStore(
      StoreSession session, RowLayout layout, ScanPool pool, BooleanSupplier isDiskFull) {
    this.session = session;
    this.store = session.store();
    this.layout = layout;
    this.pool = pool;
    this.isDiskFull = isDiskFull;
  }

  /** The newest visible revision. */
  public long revision() {
    return store.visible().value();
  }

  /** The revision of the last compaction, and at least 1. No watch may start below it. */
  public long compacted() {
    try (RowSnapshot newest = snapshot()) {
      return Math.max(1, newest.compactedRevision());
    }
  }

  /** Returns the oldest revision at which these keys are neither compacted nor pruned. */
  public long floor(KeyInterval keys) {
    return Math.max(compacted(), store.retention().safePoints().highest(layout.rowsOf(keys)));
  }

  /** Returns the oldest revision at which a watch of these keys can certainly start. */
  public long watchFloor(KeyInterval keys) {
    return Math.max(floor(keys), logBase() + 1);
  }

  private long logBase() {
    return store.commitReader().base();
  }

  /** Opens the newest visible state. */
  public RowSnapshot snapshot() {
    return new RowSnapshot(EtcdErrors.translating(store::snapshot), layout, pool);
  }

  /**
   * Opens an earlier state. If that state is pruned, this method or a read of the snapshot throws
   * {@link EtcdError#COMPACTED}. Throws {@link EtcdError#FUTURE_REVISION} if the revision does not
   * exist yet.
   */
  public RowSnapshot snapshotAt(long revision) {
    return new RowSnapshot(
        EtcdErrors.translating(() -> store.snapshotEvenIfPruned(new Revision(revision))),
        layout,
        pool);
  }

  public RowTransaction begin() {
    OwnedRangeTransaction transaction =
        EtcdErrors.translating(
            () -> session.transactions().beginOwned(OwnedRange.ETCD, layout.all()));
    return new RowTransaction(transaction, session, layout, pool, isDiskFull);
  }

  /**
   * Follows the changes of {@code keys} after a visible revision.
   *
   * @param onChange called when the subscription may have new commits; must not block
   */
  public RowSubscription subscribe(KeyInterval keys, long afterRevision, Runnable onChange) {
    KeyRange rows = layout.rowsOf(keys);
    Watcher watcher =
        EtcdErrors.translating(
            () -> session.feed().watch(rows, new Revision(afterRevision), onChange));
    return new RowSubscription(watcher, rows, this, layout, pool);
  }

  /**
   * Whether {@link RowTransaction#writeState} was committed since the store was created or
   * restored.
   */
  public boolean isInitialized() {
    if (!isInitialized) {
      try (RowSnapshot newest = snapshot()) {
        StateRow state = newest.state();
        if (state != null && state.storeId().equals(store.storeId().text())) {
          isInitialized = true;
        }
      }
    }
    return isInitialized;
  }

  /**
   * Whether the log no longer has the newest revision, so that no watch could start at that
   * revision.
   */
  public boolean isNewestTrimmed() {
    return logBase() >= revision();
  }

  /** Keeps the newest revision in the commit log until this method has been called twice more. */
  public synchronized void pinNewest() {
    pins.add(store.commitReader().pin(new Revision(Math.max(0, revision() - 1))));
    if (pins.size() > 2) {
      pins.remove().close();
    }
  }

  /**
   * Whether the store orders commits, which requires that the store has not failed and that its
   * node is standalone or the leader.
   */
  public boolean isLeading() {
    return store.state() == StoreState.OPEN && !isClosed();
  }

  public boolean isClosed() {
    return session.feed().isEnded();
  }

  public boolean isDiskFull() {
    return isDiskFull.getAsBoolean();
  }

  /** Returns the size of the store's files, in bytes. */
  public long sizeBytes() {
    return EtcdErrors.translating(() -> store.storage().stats().totalSstBytes())
        + store.memTableBytes();
  }
}
