package io.varve.store;

import io.varve.backpressure.WriteAdmission;
import io.varve.feed.ChangeFeed;
import io.varve.feed.FeedLimits;
import io.varve.mvcc.MvccStore;
import io.varve.txn.IdempotentRequests;
import io.varve.txn.PageSnapshots;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.TransactionSettings;
import io.varve.txn.event.TransactionListener;
import io.varve.txn.interactive.RegistrySettings;
import io.varve.txn.interactive.TransactionRegistry;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * Builds the session of each store that is opened. Thread-safe.
 *
 * @param pageLease how long the revision of a scan stays readable for its next page
 */
public record SessionFactory(
    TransactionSettings transactions,
    RegistrySettings registry,
    Duration pageLease,
    FeedLimits feed,
    WriteAdmission admission,
    TransactionListener listener) {
  private static final int SECRET_BYTES = 32;

  /**
   * The maximum number of revisions that are kept readable for further pages. Above this number,
   * the oldest revision is released early.
   */
  private static final int MAX_PAGE_SNAPSHOTS = 10_000;

  private static final SecureRandom RANDOM = new SecureRandom();

  StoreSession create(MvccStore store) {
    var manager =
        StoreTransactionManager.start(store, transactions, System::nanoTime, admission, listener);
    byte[] secret = new byte[SECRET_BYTES];
    RANDOM.nextBytes(secret);
    return new StoreSession(
        store,
        manager,
        new TransactionRegistry(store, manager, registry, RANDOM, store.clock()),
        new IdempotentRequests(store, transactions.commitTimeout()),
        new PageSnapshots(store, pageLease, MAX_PAGE_SNAPSHOTS, System::nanoTime),
        new ChangeFeed(store.commitReader(), feed, new SplittableRandom(RANDOM.nextLong())),
        secret);
  }
}
