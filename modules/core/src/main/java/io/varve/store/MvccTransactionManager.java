package io.varve.store;

import io.varve.feed.ChangeFeed;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreId;
import io.varve.model.api.Durability;
import io.varve.model.history.Attribution;
import io.varve.model.history.ChangePage;
import io.varve.model.history.HistoryEntry;
import io.varve.model.history.LogPage;
import io.varve.mvcc.holds.Tags;
import io.varve.mvcc.read.CommitReader;
import io.varve.mvcc.read.SnapshotDiff;
import io.varve.mvcc.read.Timeline;
import io.varve.mvcc.usage.UsageSurvey;
import io.varve.txn.Executed;
import io.varve.txn.IdempotentRequests;
import io.varve.txn.MirroredRangeManager;
import io.varve.txn.Pending;
import io.varve.txn.ReadPoint;
import io.varve.txn.ReadView;
import io.varve.txn.Requester;
import io.varve.txn.Transaction;
import io.varve.txn.WriteView;
import io.varve.txn.bulk.AdaptiveBatchChunk;
import io.varve.txn.bulk.AdaptiveBatchWriter;
import io.varve.txn.conflict.HotKeys;
import io.varve.txn.coordination.Coordinator;
import io.varve.txn.interactive.TransactionRegistry;
import io.varve.txn.options.TransactionLimits;
import io.varve.txn.options.TransactionOptions;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs the reads and transactions of a store that may be reopened or restored at any time. Every
 * call of the data API goes through the bean of this type. Thread-safe.
 *
 * <p>A call uses the store to which its {@link SessionScope} has bound the thread, or else the
 * store that is open now. The call throws {@code STORE_UNAVAILABLE} if that store is being replaced
 * or was replaced, and {@code SHUTTING_DOWN} once the store is closed. An object that a call
 * returns stays with its store, so do not keep such an object in a field of a bean.
 *
 * <p>In a cluster, only the leader commits; other nodes throw {@code STORE_UNAVAILABLE}. Reads see
 * the state of this node, which may lag.
 */
public interface MvccTransactionManager {
  // Transactions.

  /**
   * Runs {@code work} in a transaction, and commits the transaction together with the idempotency
   * records of {@code requester}. After a conflict, {@code work} runs again, up to the configured
   * number of attempts, so {@code work} must have no other effects. The result or exception of
   * {@code work} is passed on only after all commits that {@code work} has read are visible. Throws
   * TRANSACTION_CONFLICT when the attempts run out, and otherwise the same errors as {@link
   * Transaction#commit}.
   */
  <T> Executed<T> execute(
      TransactionOptions options, Function<WriteView, T> work, Requester<T> requester);

  /**
   * Runs and commits {@code work} like {@link #execute(TransactionOptions, Function, Requester)},
   * without an idempotency record.
   */
  default <T> Executed<T> execute(TransactionOptions options, Function<WriteView, T> work) {
    return execute(options, work, _ -> List.of());
  }

  /** Runs {@code work} like {@link #execute}, but returns as soon as its commit is ordered. */
  <T> Pending<Executed<T>> submit(
      TransactionOptions options, Function<WriteView, T> work, Requester<T> requester);

  /**
   * Begins a transaction on the newest visible state. The caller must close the transaction. Throws
   * TOO_MANY_TRANSACTIONS.
   */
  Transaction begin(TransactionOptions options);

  /** Returns the transactions that stay open between requests, and that clients name by an id. */
  TransactionRegistry interactive();

  /** Returns the idempotency records, by which a repeated request runs only once. */
  IdempotentRequests idempotentRequests();

  /**
   * Returns a writer that loads many entries in chunks and overwrites existing values.
   *
   * @param expected number of entries to come, or 0 if unknown
   * @param listener receives each chunk, in order and on the thread of the writer, once the chunk
   *     is submitted; all earlier chunks are committed by then
   */
  AdaptiveBatchWriter bulkWriter(
      long expected,
      @Nullable String label,
      @Nullable Attribution attribution,
      Consumer<AdaptiveBatchChunk> listener);

  /** Throws STORE_UNAVAILABLE or DISK_FULL if a load cannot begin. Ignores a write stall. */
  void requireWritable();

  /** Returns the keys that most transactions conflict on. */
  HotKeys hotKeys();

  /** Returns the locks and queues. */
  Coordinator coordinator();

  // Reads of one state.

  /**
   * Runs {@code work} on one state of the store. Throws REVISION_IN_FUTURE, REVISION_LOST or
   * REVISION_PRUNED if that state cannot be read.
   */
  <T extends @Nullable Object> T read(ReadPoint point, Function<ReadView, T> work);

  /**
   * Returns the state at {@code revision} without the expired keys that no later commit can have
   * renewed. Throws as {@link #read} does.
   */
  ReadPoint.AtRevision withoutExpired(Revision revision);

  /**
   * Keeps {@code revision} readable until a client has had time to ask for the next page. Throws as
   * {@link #read} does.
   */
  void keepForNextPage(Revision revision);

  /**
   * Waits until {@code revision} is visible. Returns false if it is not visible within {@code
   * timeout}, or if the store has failed.
   */
  boolean awaitVisible(Revision revision, Duration timeout) throws InterruptedException;

  /**
   * Returns the ranges that are mirrored from another store, which may be incomplete in a state.
   */
  MirroredRangeManager mirrors();

  // Reads of changes.

  /**
   * Returns up to {@code limit} versions of {@code key} below revision {@code before}, newest
   * first, and stops once their values reach {@code maxBytes}.
   */
  List<HistoryEntry> historyBefore(long before, Key key, int limit, long maxBytes);

  /**
   * Returns a page of the keys in {@code range} that were put or deleted after {@code since}, as of
   * {@code point}. Throws as {@link #read} does, for both revisions, and REVISION_PRUNED if the
   * tombstones of those deletes are pruned.
   */
  ChangePage changes(ReadPoint point, KeyRange range, Revision since, ScanOptions options);

  /**
   * Runs {@code work} on the differences between two states. Throws as {@link #read} does, for both
   * states, and MALFORMED_REQUEST if {@code from} is the later state.
   */
  <T> T diff(ReadPoint from, ReadPoint to, Function<SnapshotDiff, T> work);

  /**
   * Runs {@code work} on the differences between the states before and after {@code commit}. Throws
   * REVISION_IN_FUTURE and REVISION_LOST. Only the comparison of a pruned range throws
   * REVISION_PRUNED.
   */
  <T> T diffOfCommit(Revision commit, Function<SnapshotDiff, T> work);

  /**
   * Passes {@code work} the newest visible revision, and the timeline of {@code range} up to that
   * revision. The timeline examines at most {@code maxVersions} versions.
   */
  <T> T timeline(KeyRanges range, long maxVersions, BiFunction<Revision, Timeline, T> work);

  /**
   * Prepares an estimate of the keys, history and jobs in each folder below {@code prefix}, or at
   * the top level if that is null. Only the keys and queues in {@code readable} are counted.
   */
  UsageSurvey usage(@Nullable Key prefix, KeyRanges readable);

  /**
   * Passes {@code work} the newest visible revision, and a page of at most {@code limit} commits
   * below the revision {@code before} that changed one of these keys.
   */
  <T> T log(
      KeyRanges keys,
      long before,
      int limit,
      boolean withRenewals,
      BiFunction<Revision, LogPage, T> work);

  /** Returns the reader of the durable commits, with their keys, authors and messages. */
  CommitReader commitReader();

  /** The named states of the store. */
  Tags tags();

  /** Returns the feed that delivers commits to watchers. */
  ChangeFeed feed();

  // Properties of the store. These methods never throw, so a response can use them after a commit.

  /** Returns the id of the store. A restore changes the id. */
  StoreId storeId();

  /** Returns the newest revision that can be read. */
  Revision visible();

  /** Returns the newest revision that survives a power failure. */
  Revision durable();

  /** Returns the durability level of acknowledged commits. */
  Durability durability();

  /** Returns the limits on keys, values and transactions. */
  TransactionLimits limits();

  /**
   * Returns whether the newest version of {@code key}, or its absence, is known without the disk.
   *
   * @param needsValue false if the revision and the expiry of the version suffice
   */
  boolean isInMemory(Key key, boolean needsValue);

  /**
   * Tries to bring {@code key} into memory, together with other keys that are wanted now. Of a
   * large value, only the place is read. The caller may ignore a failure, which its read then
   * reports.
   */
  CompletableFuture<?> prefetch(Key key);
}
