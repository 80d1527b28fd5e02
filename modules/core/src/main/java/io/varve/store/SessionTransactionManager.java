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
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.holds.Tags;
import io.varve.mvcc.read.CommitReader;
import io.varve.mvcc.read.Snapshot;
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
import io.varve.txn.StoreTransactionManager;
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

/** Runs each call in the session that a {@link SessionScope} selects. Thread-safe. */
public final class SessionTransactionManager implements MvccTransactionManager {
  private final SessionScope scope;

  public SessionTransactionManager(SessionScope scope) {
    this.scope = scope;
  }

  private StoreTransactionManager transactions() {
    return scope.current().transactions();
  }

  private MvccStore store() {
    return scope.current().store();
  }

  @Override
  public <T> Executed<T> execute(
      TransactionOptions options, Function<WriteView, T> work, Requester<T> requester) {
    return transactions().execute(options, work, requester);
  }

  @Override
  public <T> Pending<Executed<T>> submit(
      TransactionOptions options, Function<WriteView, T> work, Requester<T> requester) {
    return transactions().submit(options, work, requester);
  }

  @Override
  public Transaction begin(TransactionOptions options) {
    return transactions().begin(options);
  }

  @Override
  public TransactionRegistry interactive() {
    return scope.current().registry();
  }

  @Override
  public IdempotentRequests idempotentRequests() {
    return scope.current().idempotentRequests();
  }

  @Override
  public AdaptiveBatchWriter bulkWriter(
      long expected,
      @Nullable String label,
      @Nullable Attribution attribution,
      Consumer<AdaptiveBatchChunk> listener) {
    return transactions()
        .bulkWriter(expected, label, Attribution.naming("Bulk load", attribution), listener);
  }

  @Override
  public void requireWritable() {
    transactions().requireWritable();
  }

  @Override
  public HotKeys hotKeys() {
    return transactions().hotKeys();
  }

  @Override
  public Coordinator coordinator() {
    return transactions().coordinator();
  }

  @Override
  public <T extends @Nullable Object> T read(ReadPoint point, Function<ReadView, T> work) {
    return transactions().read(point, work);
  }

  @Override
  public ReadPoint.AtRevision withoutExpired(Revision revision) {
    return transactions().withoutExpired(revision);
  }

  @Override
  public void keepForNextPage(Revision revision) {
    scope.current().pageSnapshots().renew(revision);
  }

  @Override
  public boolean awaitVisible(Revision revision, Duration timeout) throws InterruptedException {
    return store().awaitVisible(revision, timeout);
  }

  @Override
  public MirroredRangeManager mirrors() {
    return transactions().mirrors();
  }

  @Override
  public List<HistoryEntry> historyBefore(long before, Key key, int limit, long maxBytes) {
    return transactions().historyBefore(before, key, limit, maxBytes);
  }

  @Override
  public ChangePage changes(ReadPoint point, KeyRange range, Revision since, ScanOptions options) {
    return transactions().changes(point, range, since, options, (_, page) -> page);
  }

  @Override
  public <T> T diff(ReadPoint from, ReadPoint to, Function<SnapshotDiff, T> work) {
    return transactions().diff(from, to, work);
  }

  @Override
  public <T> T diffOfCommit(Revision commit, Function<SnapshotDiff, T> work) {
    try (Snapshot after = store().snapshotEvenIfPruned(commit);
        Snapshot before = after.previous()) {
      return work.apply(new SnapshotDiff(before, after));
    }
  }

  @Override
  public UsageSurvey usage(@Nullable Key prefix, KeyRanges readable) {
    return new UsageSurvey(store(), prefix, readable);
  }

  @Override
  public <T> T timeline(KeyRanges range, long maxVersions, BiFunction<Revision, Timeline, T> work) {
    try (Snapshot snapshot = store().snapshot()) {
      return work.apply(snapshot.revision(), snapshot.timeline(range, maxVersions));
    }
  }

  @Override
  public <T> T log(
      KeyRanges keys,
      long before,
      int limit,
      boolean withRenewals,
      BiFunction<Revision, LogPage, T> work) {
    try (Snapshot snapshot = store().snapshot()) {
      return work.apply(
          snapshot.revision(),
          withRenewals
              ? snapshot.log(keys, before, limit)
              : snapshot.logWithoutRenewals(keys, before, limit));
    }
  }

  @Override
  public CommitReader commitReader() {
    return store().commitReader();
  }

  @Override
  public Tags tags() {
    return store().tags();
  }

  @Override
  public ChangeFeed feed() {
    return scope.current().feed();
  }

  @Override
  public StoreId storeId() {
    return scope.latest().store().storeId();
  }

  @Override
  public Revision visible() {
    return scope.latest().store().visible();
  }

  @Override
  public Revision durable() {
    return scope.latest().store().durable();
  }

  @Override
  public Durability durability() {
    return scope.latest().store().durability();
  }

  @Override
  public TransactionLimits limits() {
    return scope.latest().transactions().limits();
  }

  @Override
  public boolean isInMemory(Key key, boolean needsValue) {
    return scope.latest().store().isInMemory(key, needsValue);
  }

  @Override
  public CompletableFuture<?> prefetch(Key key) {
    return store().prefetch(key);
  }
}
