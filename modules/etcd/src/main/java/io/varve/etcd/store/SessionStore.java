package io.varve.etcd.store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.etcd.backend.KeyInterval;
import io.varve.etcd.backend.Snapshot;
import io.varve.etcd.backend.Store;
import io.varve.etcd.backend.Subscription;
import io.varve.etcd.backend.Transaction;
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

/** The reserved range of the etcd API in one session of the store. Thread-safe. */
public final class SessionStore implements Store {
  private final StoreSession session;
  private final MvccStore store;
  private final RowLayout layout;
  private final ScanPool pool;
  private final BooleanSupplier isDiskFull;

  /** The pins of the last two calls of {@link #pinNewest}, the older first. */
  @GuardedBy("this")
  private final Queue<LogPins.Pin> pins = new ArrayDeque<>();

  private volatile boolean isInitialized;

  /** {@code isDiskFull} tells whether puts are refused for lack of space. */
  public SessionStore(
      StoreSession session, RowLayout layout, ScanPool pool, BooleanSupplier isDiskFull) {
    this.session = session;
    this.store = session.store();
    this.layout = layout;
    this.pool = pool;
    this.isDiskFull = isDiskFull;
  }

  @Override
  public long revision() {
    return store.visible().value();
  }

  @Override
  public long compacted() {
    try (Snapshot newest = snapshot()) {
      return Math.max(1, newest.compactedRevision());
    }
  }

  @Override
  public long floor() {
    return Math.max(compacted(), store.safePoints().highest(layout.all()));
  }

  @Override
  public long watchFloor() {
    return Math.max(floor(), logBase() + 1);
  }

  private long logBase() {
    return store.commitReader().base();
  }

  @Override
  public Snapshot snapshot() {
    return newest();
  }

  private RowSnapshot newest() {
    return new RowSnapshot(EtcdErrors.translating(store::snapshot), layout, pool);
  }

  @Override
  public Snapshot snapshotAt(long revision) {
    return new RowSnapshot(
        EtcdErrors.translating(() -> store.snapshotEvenIfPruned(new Revision(revision))),
        layout,
        pool);
  }

  @Override
  public Transaction begin() {
    OwnedRangeTransaction transaction =
        EtcdErrors.translating(
            () -> session.transactions().beginOwned(OwnedRange.ETCD, layout.all()));
    return new RowTransaction(transaction, session, layout, pool, isDiskFull);
  }

  @Override
  public Subscription subscribe(KeyInterval keys, long afterRevision, Runnable onChange) {
    KeyRange rows = layout.rowsOf(keys);
    Watcher watcher =
        EtcdErrors.translating(
            () -> session.feed().watch(rows, new Revision(afterRevision), onChange));
    return new RowSubscription(watcher, rows, this, layout, pool);
  }

  @Override
  public boolean isInitialized() {
    if (!isInitialized) {
      try (RowSnapshot newest = newest()) {
        StateRow state = newest.state();
        if (state != null && state.storeId().equals(store.storeId().text())) {
          isInitialized = true;
        }
      }
    }
    return isInitialized;
  }

  @Override
  public boolean isNewestTrimmed() {
    return logBase() >= revision();
  }

  @Override
  public synchronized void pinNewest() {
    pins.add(store.commitReader().pin(new Revision(Math.max(0, revision() - 1))));
    if (pins.size() > 2) {
      pins.remove().close();
    }
  }

  @Override
  public boolean isLeading() {
    return store.state() == StoreState.OPEN && !isClosed();
  }

  @Override
  public boolean isClosed() {
    return session.feed().isEnded();
  }

  @Override
  public boolean isDiskFull() {
    return isDiskFull.getAsBoolean();
  }

  @Override
  public long sizeBytes() {
    return EtcdErrors.translating(() -> store.storage().stats().totalSstBytes())
        + store.memTableBytes();
  }
}
