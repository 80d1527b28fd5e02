package io.varve.store;

import io.varve.feed.ChangeFeed;
import io.varve.feed.FeedEndReason;
import io.varve.model.capacity.TableUsage;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;
import io.varve.txn.IdempotentRequests;
import io.varve.txn.PageSnapshots;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.interactive.TransactionRegistry;
import java.util.List;
import java.util.stream.Stream;

/**
 * An open store and the services on top of it. When the store is reopened or replaced, a new
 * session takes over, and the components of the old session refuse all calls.
 *
 * @param newSecret the secret to sign page tokens with if the store has none yet
 */
@SuppressWarnings("ArrayRecordComponent") // compared by identity alone
public record StoreSession(
    MvccStore store,
    StoreTransactionManager transactions,
    TransactionRegistry registry,
    IdempotentRequests idempotentRequests,
    PageSnapshots pageSnapshots,
    ChangeFeed feed,
    byte[] newSecret) {
  /**
   * Gives a writable store its secret now. The change takes a revision, which would otherwise fall
   * between the revisions of two commits.
   */
  public StoreSession {
    if (store.state() == StoreState.OPEN) {
      var _ = store.metadata().secret(newSecret);
    }
  }

  /**
   * The secret that signs page tokens. The secret may change later in a store that follows a
   * leader.
   */
  public byte[] pageSecret() {
    return store.metadata().secret(newSecret);
  }

  /** Returns how full the tables of this session are. Works after it is closed too. */
  public List<TableUsage> tables() {
    return Stream.of(
            store.idempotencyQuota().usage(),
            registry.usage(),
            List.of(store.holds().usage(), transactions.coordinator().locks().usage()))
        .flatMap(List::stream)
        .toList();
  }

  /** Closes the session cleanly: flushes all acknowledged commits and closes the engine. */
  void close() {
    feed.end(FeedEndReason.SHUTTING_DOWN);
    pageSnapshots.close();
    transactions.close();
  }

  /** Closes the session because a new session replaces it. Later calls fail with {@code reason}. */
  void closeToBeReplaced(String reason) {
    feed.end(FeedEndReason.STORE_REPLACED);
    pageSnapshots.close();
    transactions.closeToBeReplaced(reason);
  }

  /** Ends the session after a failure, without writing anything. */
  void abandon(String reason) {
    feed.end(FeedEndReason.STORE_REPLACED);
    pageSnapshots.close();
    transactions.abandon(reason);
  }
}
