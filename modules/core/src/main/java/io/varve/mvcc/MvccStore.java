package io.varve.mvcc;

import io.varve.commit.CommitPipeline;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTableView;
import io.varve.model.Invariant;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.status.StorageStats;
import io.varve.model.status.StoreState;
import io.varve.model.status.StoreStatus;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.flush.FlushResult;
import io.varve.mvcc.holds.RevisionHolds;
import io.varve.mvcc.holds.Tags;
import io.varve.mvcc.idempotency.IdempotencyQuota;
import io.varve.mvcc.idempotency.IdempotencyTable;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.prune.PruneResult;
import io.varve.mvcc.read.CommitReader;
import io.varve.mvcc.read.CommitTimes;
import io.varve.mvcc.read.KeyCounter;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.read.StateDigest;
import io.varve.mvcc.recovery.CheckpointDescriptor;
import io.varve.mvcc.recovery.ReopenState;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A multi-version key-value store over one storage engine and one log. The store reads the state at
 * any retained revision, and performs flushes, prunes and checkpoints. Commits go through {@link
 * #commits()}. {@link MvccStoreFactory} opens a store.
 *
 * <p>Thread-safe. Lock order: pruning, maintenance, commit lock, the engine.
 */
public final class MvccStore implements AutoCloseable {

  final StoreParts parts;
  private final StoreExpiries expiries;
  private final StoreMetadata metadata;
  private final Eraser eraser;
  private final Tags tags;
  private final IdempotencyQuota idempotencyQuota;
  private final Supplier<@Nullable ReopenState> reopenState;

  /** Creates a store from parts that have already been recovered. */
  MvccStore(StoreParts parts, Supplier<@Nullable ReopenState> reopenState) {
    this.parts = parts;
    this.reopenState = reopenState;
    this.expiries = new StoreExpiries(parts);
    this.metadata = new StoreMetadata(parts);
    this.idempotencyQuota =
        new IdempotencyQuota(parts.idempotency, parts.settings.limits().idempotency());
    this.eraser = new Eraser(this);
    this.tags =
        new Tags(
            parts.holds,
            parts.snapshots,
            parts.state,
            parts.clock,
            parts.retention::maxHistoryBytes,
            eraser::pending,
            parts::allowsNewRecords);
  }

  // Reading.

  /** The newest visible state. */
  public Snapshot snapshot() {
    return parts.snapshots.newest();
  }

  public CommitTimes commitTimes() {
    return parts.snapshots.times();
  }

  /**
   * Renews a key as {@link Snapshot#renew} does, after all ordered commits, visible or not. The
   * caller must be the only writer of {@code key}. An expired key is renewed too.
   */
  public @Nullable Value renewNewest(Key key, long expiresAtMs) {
    return parts.snapshots.renewNewest(key, expiresAtMs);
  }

  /**
   * Opens a snapshot of the state after every ordered commit, including commits that are not
   * visible yet. Only a transaction that will commit may use such a snapshot: the data that it
   * reads may still be lost, but then the transaction is lost too. Nothing read from the snapshot
   * may be sent to a client before {@link #awaitVisible} has returned. Once the store refuses
   * writes, the snapshot shows the newest visible state, because the remaining ordered commits will
   * never become visible.
   */
  public Snapshot snapshotOfOrdered() {
    return parts.snapshots.ofOrdered();
  }

  /**
   * Opens a snapshot like {@link #snapshotAt(Revision)}, even if the revision is pruned. The reads
   * of the snapshot then throw REVISION_PRUNED.
   */
  public Snapshot snapshotEvenIfPruned(Revision revision) {
    return parts.snapshots.at(revision);
  }

  /**
   * Opens a snapshot of the state after the last commit at or before {@code time}. Throws
   * REVISION_IN_FUTURE, or REVISION_LOST if a crash or a restore has discarded the state of that
   * time. If the time is pruned, the reads of the snapshot throw REVISION_PRUNED.
   */
  public Snapshot snapshotEvenIfPruned(Instant time) {
    return parts.snapshots.at(time);
  }

  /**
   * The state at {@code revision}. Throws REVISION_IN_FUTURE, REVISION_LOST, or REVISION_PRUNED if
   * all keys are pruned there.
   */
  public Snapshot snapshotAt(Revision revision) {
    return parts.snapshots.at(revision).requireAnyExact();
  }

  /**
   * Computes the digest of the state at {@code revision}, which stays readable during the
   * computation. Throws the same errors as {@link #snapshotAt(Revision)} and as a scan.
   *
   * @param afterPage called after each page of keys; may throw to end the computation
   */
  public StateDigest digest(Revision revision, Runnable afterPage) {
    try (Snapshot snapshot = snapshotAt(revision)) {
      return StateDigest.of(snapshot, afterPage);
    }
  }

  public CommitReader commitReader() {
    return parts.commitReader;
  }

  /** The durable records of all kinds, for a backup. */
  public LogExport logExport() {
    return new LogExport(this);
  }

  /** The newest revision that can be read. */
  public Revision visible() {
    return new Revision(parts.watermarks.visible());
  }

  /** The newest revision that survives a power failure. */
  public Revision durable() {
    return new Revision(parts.watermarks.durable());
  }

  /**
   * Counts the visible revisions above {@code revision} that are not flushed. Subtracting the two
   * revisions would overstate the count, because revisions have gaps.
   */
  public long countUnflushedAbove(Revision revision) {
    return parts.memTables.view().countRecords(revision.value(), parts.watermarks.visible());
  }

  /** Returns a read-only view of the engine, which is closed with this store. */
  public StorageService storage() {
    return parts.readOnlyStorage;
  }

  /** The clock that timestamps commits and decides what has expired. */
  public InstantSource clock() {
    return parts.clock;
  }

  public StoreId storeId() {
    return parts.storeId;
  }

  /**
   * Returns this store as a replica in its cluster. Throws {@link IllegalStateException} if its
   * settings name no cluster.
   */
  public Replica replica() {
    if (!parts.settings.isReplica()) {
      throw new IllegalStateException(
          "The store is standalone; only the store of a cluster node has a replica.");
    }
    return new Replica(parts);
  }

  /** The durability level of acknowledged commits. */
  public Durability durability() {
    return parts.settings.durability();
  }

  /**
   * Waits until {@code revision} is visible. Returns false if it is not visible within {@code
   * limit}, or if the store takes no writes any more.
   */
  public boolean awaitVisible(Revision revision, Duration limit) throws InterruptedException {
    return parts.watermarks.await(revision.value(), limit);
  }

  public CommitPipeline commits() {
    return parts.commits;
  }

  /** Updates the cache of runs of deleted keys. Must be called when a commit has become visible. */
  public void afterVisible() {
    parts.snapshots.afterVisible();
  }

  /** Whether the newest version of {@code key}, or its absence, is known without the tables. */
  public boolean isInMemory(Key key, boolean needsValue) {
    return parts.reader.isInMemory(key, needsValue);
  }

  /** Tries to bring {@code key} into memory, in the background. */
  public CompletableFuture<?> prefetch(Key key) {
    return parts.reader.prefetch(key);
  }

  /** Syncs the log up to the newest visible revision. A failed sync is not tried again. */
  public void syncLog() {
    parts.state.requireWritable();
    parts.logSync.sync(parts.watermarks.visible());
  }

  /**
   * Writes the durable revision to the file SYNCED, if the revision has risen. Called by one thread
   * at a time.
   */
  public void recordSyncedRevision() {
    parts.logSync.recordSyncedRevision();
  }

  public IdempotencyTable idempotency() {
    return parts.idempotency;
  }

  public IdempotencyQuota idempotencyQuota() {
    return idempotencyQuota;
  }

  /** The rows of locks and queues. */
  public CoordinationTable coordination() {
    return parts.coordination;
  }

  /** Revisions that stay readable until they are released or expire. */
  public RevisionHolds holds() {
    return parts.holds;
  }

  public Tags tags() {
    return tags;
  }

  // Maintenance.

  /** Estimated heap bytes of unflushed data. */
  public long memTableBytes() {
    return parts.memTables.view().bytes();
  }

  /** The age of the oldest commit that is not flushed; zero if there is none. */
  public Duration unflushedAge() {
    long oldestMs = parts.memTables.view().oldestCommitMs();
    return Duration.ofMillis(oldestMs == 0 ? 0 : parts.clock.millis() - oldestMs);
  }

  /** Writes every ordered commit to SST files. Waits for the commits to become visible. */
  public FlushResult flush() {
    return parts.maintenance.flush();
  }

  /** Frees the heap that the memtables take. During a long load, that may need no flush yet. */
  public FlushResult freeHeap() {
    return parts.maintenance.freeHeap();
  }

  /** The version of the on-disk format that a reader of this store's files must know. */
  public int formatVersion() {
    return parts.format.version();
  }

  /** Raises {@link #formatVersion} on stable storage, unless it is high enough. */
  public void raiseFormat(int version) {
    parts.format.raiseTo(version);
  }

  /**
   * Creates a copy of the engine's files in {@code directory}, which must not exist yet. Flush and
   * prune wait until the copy is complete. All commits up to the revision of the copy are in its
   * SST files, so the copy needs no log.
   */
  public CheckpointDescriptor checkpoint(Path directory) {
    return parts.maintenance.betweenSteps(() -> flushAndCopy(directory));
  }

  private CheckpointDescriptor flushAndCopy(Path directory) {
    var _ = flush();
    parts.storage.checkpoint(directory);
    return new CheckpointDescriptor(
        parts.storeId,
        new Revision(parts.maintenance.flushed()),
        new Revision(parts.meta.ceiling().revision()), // at or above the one in the copy
        parts.format.version());
  }

  /**
   * Removes versions that are no longer needed, and old log records. A waiting flush runs between
   * the steps of the prune. A follower throws STORE_UNAVAILABLE for a request with a rule of its
   * own, unless the request is a dry run.
   */
  public PruneResult prune(PruneRequest request) {
    return parts.maintenance.prune(request);
  }

  public StoreRetention retention() {
    return parts.retention;
  }

  public StoreCompaction compaction() {
    return new StoreCompaction(parts);
  }

  public StoreExpiries expiries() {
    return expiries;
  }

  public StoreIntegrity integrity() {
    return new StoreIntegrity(parts);
  }

  public StoreMetadata metadata() {
    return metadata;
  }

  public Eraser eraser() {
    return eraser;
  }

  public KeyCounter keyCounter() {
    return new KeyCounter(parts.snapshots);
  }

  /** Returns the memory that the read cache has taken. */
  public long cacheBytes() {
    return parts.cache.bytes();
  }

  public StoreStatus status() {
    return status(parts.storage.stats());
  }

  /** Returns the current status, with statistics of the engine that were just read. */
  public StoreStatus status(StorageStats engine) {
    MemTableView view = parts.memTables.view();
    long visible = parts.watermarks.visible();
    return new StoreStatus(
        parts.state.state(),
        parts.state.reason(),
        new StoreStatus.Revisions(
            new Revision(visible),
            new Revision(parts.watermarks.durable()),
            new Revision(parts.maintenance.flushed()),
            new Revision(parts.registry.highestSafePoint()),
            parts.lost.ranges()),
        new StoreStatus.Unflushed(
            view.bytes(),
            view.unflushed().stream().mapToLong(MemTable::versions).sum(),
            view.oldestCommitMs()),
        new StoreStatus.Snapshots(
            parts.registry.size(),
            new Revision(parts.registry.oldest(visible)),
            parts.registry.oldestReaderAgeNanos(),
            parts.holds.count()),
        parts.revisions.clockStepsBack(),
        parts.log.bytes(),
        engine);
  }

  public StoreState state() {
    return parts.state.state();
  }

  /** Why the store is not open; empty while it is. */
  public String stateReason() {
    return parts.state.reason();
  }

  /**
   * Sets the message that tells clients why the reopening has to wait. Returns whether the message
   * has changed.
   */
  public boolean updateReopenReason(String reason) {
    return parts.state.updateReopenReason(reason);
  }

  /**
   * Whether an error has made the store read-only, and reopening the store may allow writes again.
   */
  public boolean needsReopening() {
    return parts.state.needsReopening();
  }

  /**
   * Makes the store read-only after its engine has failed in the background, for instance in a
   * compaction: see {@link StorageStats#backgroundErrors}.
   */
  public void engineFailed() {
    parts.commits.becomeReadOnly(
        "The storage engine has failed in the background.", StoreErrors.engineFailed());
  }

  /**
   * Returns the state that this store, once closed or abandoned, passes on to the store that
   * replaces it. A store that was opened read-only passes on the state that it received, which may
   * be null.
   */
  public @Nullable ReopenState reopenState() {
    return reopenState.get();
  }

  /** The highest revision that was assigned. */
  public Revision lastAssigned() {
    return new Revision(parts.revisions.lastAssigned());
  }

  /**
   * Closes a store that failed, without writing anything. Refuses all calls with {@code reason},
   * closes the engine, and waits for calls under way. Idempotent.
   */
  public void abandon(String reason) {
    parts.state.closeToBeReplaced(reason);
    parts.commits.stop();
    parts.commits.giveUp(); // closing takes for as long as the disk hangs
    try {
      closeEngine(); // first, so that a flush or prune under way ends at its next call
    } finally {
      parts.maintenance.exclusively(
          () ->
              Invariant.check(!parts.state.isLive(), "an abandoned store must not accept writes"));
      parts.openedLog.close();
    }
  }

  /** Closes the store like {@link #close()}, and then refuses all calls with {@code reason}. */
  public void closeToBeReplaced(String reason) {
    parts.maintenance.exclusively(() -> flushAndClose(() -> parts.state.closeToBeReplaced(reason)));
  }

  /** Flushes, notes the highest assigned revision, and closes the engine. Idempotent. */
  @Override
  public void close() {
    parts.maintenance.exclusively(() -> flushAndClose(parts.state::close));
  }

  private void flushAndClose(Runnable markClosed) {
    if (state() == StoreState.CLOSED) {
      return;
    }
    try {
      if (parts.state.isLive()) {
        var _ = flush();
        parts.revisions.close();
        parts.syncedFile.raiseTo(parts.log.bounds().durable());
      }
    } finally {
      markClosed.run();
      parts.commits.stop();
      try {
        parts.openedLog.close();
      } finally {
        closeEngine();
      }
    }
  }

  private void closeEngine() {
    try (parts.cache;
        parts.storage) {
      parts.readOnlyStorage.close(); // the engine would wait for its cursors
    }
  }
}
