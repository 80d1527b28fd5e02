package io.varve.mvcc;

import static java.util.stream.Collectors.joining;

import io.varve.commit.CommitObserver;
import io.varve.commit.CommitPipeline;
import io.varve.commit.RevisionAllocator;
import io.varve.commit.StoreStateMachine;
import io.varve.commit.Watermarks;
import io.varve.log.CommitLog;
import io.varve.log.LogRecord;
import io.varve.log.SegmentReport;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTableView;
import io.varve.memtable.MemTables;
import io.varve.model.Durability;
import io.varve.model.Invariant;
import io.varve.model.Key;
import io.varve.model.KeyRanges;
import io.varve.model.MirroredRange;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.history.CommitRecord;
import io.varve.model.history.RetentionPolicy;
import io.varve.model.history.RetentionStatus;
import io.varve.model.history.SafePoints;
import io.varve.model.status.StorageStats;
import io.varve.model.status.StoreState;
import io.varve.model.status.StoreStatus;
import io.varve.mvcc.gc.GarbageCollector;
import io.varve.mvcc.gc.GarbageCompactor;
import io.varve.mvcc.gc.GcSafePoint;
import io.varve.mvcc.gc.LogTrimmer;
import io.varve.mvcc.gc.PruneIndex;
import io.varve.mvcc.gc.PruneRequest;
import io.varve.mvcc.gc.PruneResult;
import io.varve.mvcc.read.CommitReader;
import io.varve.mvcc.read.CommitTimes;
import io.varve.mvcc.read.KeyCountCache;
import io.varve.mvcc.read.LatestVersionCheck;
import io.varve.mvcc.read.LogPins;
import io.varve.mvcc.read.ReadCache;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.read.SnapshotManager;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.read.StateDigest;
import io.varve.mvcc.read.UnchangedKeysCheck;
import io.varve.mvcc.recovery.LostWriteDetector;
import io.varve.mvcc.recovery.OpenedLog;
import io.varve.mvcc.recovery.ReopenState;
import io.varve.mvcc.recovery.SyncedRevisionFile;
import io.varve.mvcc.schema.Expiry;
import io.varve.mvcc.schema.ExpiryTable;
import io.varve.mvcc.schema.IdempotencyTable;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.MirroredRangeTable;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.FirstCorruption;
import io.varve.storage.ReadOnlyStorage;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageService;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A multi-version key-value store over one storage engine and one log: reads the state at any
 * retained revision, and flushes, prunes and copies itself. Commits go through {@link #commits()}.
 *
 * <p>Thread-safe. Lock order: pruning, maintenance, commit lock, the engine.
 */
public final class MvccStore implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(MvccStore.class);

  private final ReentrantLock commitLock = new ReentrantLock();
  private final StoreStateMachine state = new StoreStateMachine();
  private final Watermarks watermarks = new Watermarks();
  private final FirstCorruption damage = new FirstCorruption();

  private final StoreId storeId;
  private final MvccSettings settings;
  private final InstantSource clock;
  private final StorageService storage;
  private final KeyCountCache keyCount = new KeyCountCache();
  private final ReadOnlyStorage readOnlyStorage;
  private final OpenedLog openedLog;
  private final SyncedRevisionFile syncedFile;

  private final StoreMeta meta;
  private final StoreFormat format;
  private final IdempotencyTable idempotency;
  private final MirroredRangeTable mirroredRanges;
  private final ExpiryTable expiries;
  private final LostRevisionTable lost;

  private final MemTables memTables;
  private final SnapshotRegistry registry;
  private final SnapshotManager snapshots;
  private final CommitReader commitReader;

  private final RevisionAllocator revisions;
  private final CommitPipeline commits;
  private final LogSyncer logSync;
  private final MetadataLog metadataLog;
  private final RevisionHolds holds;
  private final CommitApplier applier;

  private final RetentionManager retention;
  private final GarbageCompactor garbage;
  private final MaintenanceCoordinator maintenance;
  private final Eraser eraser;

  /** Returns the {@link #reopenState}. Set by {@link #recover}, before the store is shared. */
  private volatile Supplier<@Nullable ReopenState> reopenState = this::currentReopenState;

  /** Wires a store, which is not usable before {@link #recover}. */
  MvccStore(
      StorageService storage,
      StoreId storeId,
      OpenedLog openedLog,
      LogEventForwarder events,
      SyncedRevisionFile syncedFile,
      MvccSettings settings,
      InstantSource clock,
      MvccListener listener) {
    this.storeId = storeId;
    this.settings = settings;
    this.clock = clock;
    this.storage = storage;
    this.readOnlyStorage = new ReadOnlyStorage(storage);
    this.openedLog = openedLog;
    this.syncedFile = syncedFile;
    CommitLog commitLog = openedLog.log();

    CommitClock commitClock = new CommitClock();
    meta = new StoreMeta(storage);
    format = new StoreFormat(meta, settings.logs().replication());
    idempotency =
        new IdempotencyTable(
            storage, settings.isReplica() ? commitClock : clock, settings.idempotencyLimits());
    mirroredRanges = new MirroredRangeTable(meta, idempotency);
    expiries = new ExpiryTable(storage, clock);
    lost = new LostRevisionTable(storage, clock);

    // Flushed memtables are retained for conflict checks, as many bytes as may wait for a flush.
    memTables = new MemTables(commitLock, settings.memTableLimits().maxBytes());
    revisions =
        new RevisionAllocator(
            commitLock, reservation(meta, settings), clock, settings.revisionBlock());
    registry = new SnapshotRegistry(new UnchangedKeysCheck(commitLog)::noneBetween);
    CommitTimes times = new CommitTimes(memTables, watermarks, new TimeIndex(storage));
    ReadCache cache = new ReadCache(settings.cacheMaxBytes());
    LogPins pins = new LogPins(clock);
    snapshots =
        new SnapshotManager(
            storage,
            commitLog,
            memTables,
            cache,
            registry,
            watermarks,
            revisions,
            state,
            lost,
            times,
            format,
            damage,
            clock);
    commitReader =
        new CommitReader(memTables, commitLog, events::damagedUpTo, watermarks, snapshots, pins);

    LoggedRetention logged =
        new LoggedRetention(meta.retention(), VersionedKeyCodec.flushed(storage), watermarks);
    CommitObserver observer =
        new StoreCommitObserver(
            format,
            snapshots,
            idempotency,
            mirroredRanges,
            expiries,
            logged,
            commitClock,
            listener);
    commits =
        new CommitPipeline(
            commitLock,
            memTables,
            settings.memTableLimits(),
            revisions,
            commitLog,
            watermarks,
            state,
            observer);
    logSync = new LogSyncer(commitLog, syncedFile, watermarks, state, commits);
    metadataLog =
        new MetadataLog(memTables, meta, commits, observer, logSync, settings.isReplica());
    holds =
        new RevisionHolds(
            storage,
            metadataLog,
            registry,
            snapshots::register,
            () -> settings.isReplica() ? logged.newest().safePoints() : SafePoints.NONE,
            state,
            clock,
            settings.holds());
    applier = new CommitApplier(commitLock, memTables, observer, holds, watermarks);

    GcSafePoint safePoint = new GcSafePoint(meta, format, registry);
    PruneIndex index = new PruneIndex(storage);
    retention =
        new RetentionManager(settings, logged, metadataLog, holds, times, safePoint, index, clock);
    garbage = new GarbageCompactor(storage, this::removedMetaBytes);
    Flusher flusher =
        new Flusher(storage, memTables, safePoint, cache, expiries, idempotency, index, retention);
    GarbageCollector collector =
        new GarbageCollector(
            storage,
            memTables,
            safePoint,
            index,
            expiries,
            lost,
            garbage,
            new LogTrimmer(
                commitLog,
                settings.log(),
                pins,
                holds::lowestFrom,
                storeId,
                settings.logs().backup()),
            flusher::flushed,
            settings.memTableLimits().flushBytes(),
            settings.temporaryKeys());
    maintenance =
        new MaintenanceCoordinator(
            flusher,
            collector,
            retention,
            state,
            watermarks,
            commitLog,
            logSync,
            commits,
            new CompactionPostponement(storage));
    eraser =
        new Eraser(
            this, storage, logged, retention, maintenance, registry, settings.logs().backup());
  }

  private static LongConsumer reservation(StoreMeta meta, MvccSettings settings) {
    if (settings.isReplica()) {
      // Revisions that the cluster has not agreed on were never seen, so the next leader may assign
      // them again.
      return _ -> {};
    }
    boolean visibleEarly = settings.durability().visibleBeforeDurable();
    return ceiling -> meta.writeCeiling(new StoreMeta.Ceiling(ceiling, visibleEarly));
  }

  /**
   * Recovers the state from the files, and from what the previous store has left.
   *
   * @param synced the revision in the file SYNCED
   * @param unwritable why no file may be changed, or null if files may
   */
  void recover(
      long synced,
      @Nullable ReopenState before,
      @Nullable StoreException unwritable,
      MvccListener listener) {
    // A log that is only read is not synced again; the file SYNCED says how much of it was.
    watermarks.markDurable(Math.min(synced, commitLog().bounds().last()));
    LogReplay replay =
        new LogReplay(
            openedLog,
            before,
            applier,
            memTables,
            watermarks,
            state,
            maintenance,
            settings.memTableLimits());
    StoreRecovery recovery =
        new StoreRecovery(
            openedLog.plan(),
            maintenance.flushed(),
            replay,
            storage,
            commitLog(),
            syncedFile,
            settings,
            clock,
            state,
            watermarks,
            revisions,
            memTables,
            registry,
            lost,
            holds,
            retention,
            expiries,
            idempotency);
    if (unwritable == null) {
      recovery.recover();
      if (state.isLive()) {
        // The clocks of a cluster's nodes may differ by ten seconds.
        snapshots.checkClock(
            commitLog().bounds().lastTimeMs(), Duration.ofSeconds(settings.isReplica() ? 10 : 1));
      }
    } else {
      recovery.recoverReadOnly(unwritable, listener);
      reopenState = () -> before;
    }
  }

  /**
   * Opens a store over {@code storage}, creates it if there is none, and replays its log. On
   * failure the storage is closed.
   *
   * @param idOfNewStore the id that a new store gets
   */
  public static MvccStore open(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      StoreId idOfNewStore,
      MvccListener listener) {
    return open(storage, settings, clock, idOfNewStore, listener, null);
  }

  /**
   * Opens a store like {@link #open(StorageService, MvccSettings, InstantSource, StoreId,
   * MvccListener)}, in place of one that failed or was closed in this process.
   *
   * @param before what the earlier store left; ignored if it has another id
   */
  public static MvccStore open(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      StoreId idOfNewStore,
      MvccListener listener,
      @Nullable ReopenState before) {
    try {
      MvccStore store =
          MvccStoreFactory.open(storage, settings, clock, idOfNewStore, listener, before, null);
      var _ = store.stopIfDamaged();
      return store;
    } catch (RuntimeException | Error e) {
      storage.close();
      throw e;
    }
  }

  /**
   * Opens an existing store, and changes no file. A node of a cluster comes here only to be refused
   * for {@link #hasLostWrites lost writes}. The store is read-only. If it has lost commits, its
   * {@link #stateReason} says so; otherwise it {@link #needsReopening}. On failure the storage is
   * closed.
   *
   * @param before what an earlier store left, with no commits that are only in its heap; or null
   * @param reason why the store cannot be opened for writing
   */
  public static MvccStore openReadOnly(
      StorageService storage,
      MvccSettings settings,
      InstantSource clock,
      MvccListener listener,
      @Nullable ReopenState before,
      StoreException reason) {
    try {
      StoreId id = new StoreMeta(storage).storeId();
      if (id == null) {
        throw reason;
      }
      return MvccStoreFactory.open(storage, settings, clock, id, listener, before, reason);
    } catch (RuntimeException | Error e) {
      storage.close();
      throw e;
    }
  }

  /**
   * Whether the engine has lost synced writes that the log does not replay. It must then not be
   * opened for writing, which deletes the SST files that it has lost track of. Only reads.
   */
  public static boolean hasLostWrites(StorageService storage, MvccSettings settings) {
    return new LostWriteDetector(storage, settings.logs(), settings.directory()).hasLoss();
  }

  // Reading.

  /** The newest visible state. */
  public Snapshot snapshot() {
    return snapshots.newest();
  }

  /**
   * Renews a key as {@link Snapshot#renew} does, after all ordered commits, visible or not. The
   * caller must be the only writer of {@code key}. An expired key is renewed too.
   */
  public @Nullable Value renewNewest(Key key, long expiresAtMs) {
    return snapshots.renewNewest(key, expiresAtMs);
  }

  /**
   * The state after every ordered commit, visible or not. Only for a transaction that will commit:
   * what it reads may still be lost, but then so is the transaction. Nothing read here may be sent
   * to a client before {@link #awaitVisible}. Once writes are refused, what is ordered and not
   * visible never will be, so this is the newest visible state.
   */
  public Snapshot snapshotOfOrdered() {
    return snapshots.ofOrdered();
  }

  /**
   * Like {@link #snapshotAt(Revision)}, but only the reads of the snapshot throw REVISION_PRUNED.
   */
  public Snapshot snapshotEvenIfPruned(Revision revision) {
    return snapshots.at(revision);
  }

  /**
   * Like {@link #snapshotAt(Instant)}, but only the reads of the snapshot throw REVISION_PRUNED.
   */
  public Snapshot snapshotEvenIfPruned(Instant time) {
    return snapshots.at(time);
  }

  /**
   * The state at {@code revision}. Throws REVISION_IN_FUTURE, REVISION_LOST, or REVISION_PRUNED if
   * all keys are pruned there.
   */
  public Snapshot snapshotAt(Revision revision) {
    return snapshots.at(revision).requireAnyExact();
  }

  /**
   * The state after the last commit at or before {@code time}. Throws REVISION_IN_FUTURE,
   * REVISION_PRUNED, or REVISION_LOST if a crash or a restore took back what was visible then.
   */
  public Snapshot snapshotAt(Instant time) {
    return snapshots.at(time).requireAnyExact();
  }

  /**
   * Returns the commit of {@code revision} with at most {@code maxWrites} of its writes to keys in
   * {@code shown}. Throws REVISION_IN_FUTURE, REVISION_LOST, REVISION_PRUNED if its log record was
   * trimmed, or NOT_FOUND if no commit has this revision.
   */
  public CommitRecord commit(Revision revision, KeyRanges shown, int maxWrites) {
    return commitReader.commit(revision, shown, maxWrites);
  }

  /**
   * Computes the digest of what readers see at {@code revision}, which stays readable meanwhile.
   * Throws what {@link #snapshotAt(Revision)} and a scan throw.
   *
   * @param afterPage called after each page of keys; may throw to end the computation
   */
  public StateDigest digest(Revision revision, Runnable afterPage) {
    try (Snapshot snapshot = snapshotAt(revision)) {
      return StateDigest.of(snapshot, afterPage);
    }
  }

  /** The commits that survive any crash, in order. */
  public CommitReader commitReader() {
    return commitReader;
  }

  /** The durable records of all kinds, for a backup. */
  public LogExport logExport() {
    return new LogExport(this, commitLock, lost, snapshots.clockErrors(), format);
  }

  /** The newest revision that can be read. */
  public Revision visible() {
    return new Revision(watermarks.visible());
  }

  /** The newest revision that survives a power failure. */
  public Revision durable() {
    return new Revision(watermarks.durable());
  }

  /**
   * Counts the visible revisions above {@code revision} that are not flushed. Their difference
   * would be too large, since revisions have gaps.
   */
  public long countUnflushedAbove(Revision revision) {
    return memTables.view().countRecords(revision.value(), watermarks.visible());
  }

  /** Returns a read-only view of the engine, which is closed with this store. */
  public StorageService storage() {
    return readOnlyStorage;
  }

  CommitLog commitLog() {
    return openedLog.log();
  }

  CommitApplier applier() {
    return applier;
  }

  /** The clock that dates commits and decides what has expired. */
  public InstantSource clock() {
    return clock;
  }

  public StoreId storeId() {
    return storeId;
  }

  /** The first id of this store: a restore gives it another {@link #storeId}, and keeps this. */
  public StoreId lineageId() {
    return meta.lineageId();
  }

  /** The revision that the last restore brought back, or null if the store was never restored. */
  public @Nullable Revision restoredRevision() {
    return meta.restoredRevision();
  }

  /**
   * Returns the secret of this store, for instance to sign with. If there is none yet, {@code
   * ifNone} becomes it.
   */
  public byte[] secret(byte[] ifNone) {
    byte[] secret = metadataLog.secret();
    return secret == null ? maintenance.betweenSteps(() -> createSecret(ifNone)) : secret;
  }

  private byte[] createSecret(byte[] ifNone) {
    state.requireNotClosed();
    byte[] secret = metadataLog.secret();
    if (secret == null && state.isOpen()) {
      metadataLog.write(
          (revision, previous, timeMs) ->
              new LogRecord.PageTokenSecret(revision, previous, timeMs, ifNone));
    }
    return secret == null ? ifNone : secret;
  }

  /** The mirrored ranges as of the last ordered or applied record, visible or not. */
  public List<MirroredRange> mirroredRanges() {
    return mirroredRanges.ranges();
  }

  /** Whether every store that applies the log can read what {@link #writeMirroredRanges} writes. */
  public boolean allowsMirrorRecords() {
    return format.allowsMirrorRecords();
  }

  /** Whether every store that applies the log can read retention rules and authors. */
  public boolean allowsHistoryRecords() {
    return format.allowsHistoryRecords();
  }

  /**
   * Replaces the mirrored ranges; durable when this returns. Requires {@link #allowsMirrorRecords}.
   *
   * @param resetMirror the mirror whose position is cleared in the same record, or null
   */
  public void writeMirroredRanges(List<MirroredRange> ranges, @Nullable String resetMirror) {
    metadataLog.writeMirroredRanges(ranges, resetMirror);
  }

  /**
   * Returns this store as a replica in its cluster. Throws {@link IllegalStateException} if its
   * settings name no cluster.
   */
  public Replica replica() {
    if (!settings.isReplica()) {
      throw new IllegalStateException(
          "The store is standalone; only the store of a cluster node has a replica.");
    }
    return new Replica(
        settings,
        meta,
        commitLog(),
        commitLock,
        state,
        watermarks,
        revisions,
        memTables,
        commits,
        applier,
        registry,
        metadataLog,
        holds,
        retention,
        maintenance);
  }

  /** What an acknowledged commit has survived. */
  public Durability durability() {
    return settings.durability();
  }

  /**
   * Waits until {@code revision} is visible. Returns false if it is not visible within {@code
   * limit}, or if the store takes no writes any more.
   */
  public boolean awaitVisible(Revision revision, Duration limit) throws InterruptedException {
    return watermarks.await(revision.value(), limit);
  }

  public CommitPipeline commits() {
    return commits;
  }

  /** Learns which runs of keys were deleted. To be called when a commit is visible. */
  public void afterVisible() {
    snapshots.afterVisible();
  }

  /** Syncs the log up to the newest visible revision. A failed sync is not tried again. */
  public void syncLog() {
    state.requireWritable();
    logSync.sync(watermarks.visible());
  }

  /** Notes the durable revision in the file SYNCED, if it moved. One thread at a time. */
  public void recordSyncedRevision() {
    logSync.recordSyncedRevision();
  }

  public IdempotencyTable idempotency() {
    return idempotency;
  }

  /**
   * Removes expired idempotency records and returns how many; none while the store takes no writes.
   */
  public int expireIdempotencyRecords() {
    return state.isLive() ? idempotency.expireOverdue() : 0;
  }

  /** Returns up to {@code limit} wanted expired versions; none while the store takes no writes. */
  public List<Expiry> expired(int limit, Predicate<Expiry> wanted) {
    return state.isOpen() ? expiries.due(limit, wanted) : List.of();
  }

  /**
   * Forgets wanted expired versions that a leader or a mirror has deleted or replaced. Returns how
   * many of the first {@code limit} it forgot.
   */
  public int forgetReplaced(int limit, Predicate<Expiry> wanted) {
    List<Expiry> due = state.isLive() ? expiries.due(limit, wanted) : List.of();
    if (due.isEmpty()) {
      return 0;
    }
    try (Snapshot now = snapshot();
        LatestVersionCheck versions = now.checkVersions()) {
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
    logSync.sync(revision.value());
    expiries.remove(done);
  }

  /** Revisions that stay readable until they are released or expire. */
  public RevisionHolds holds() {
    return holds;
  }

  // Maintenance.

  /** Estimated heap bytes of unflushed data. */
  public long memTableBytes() {
    return memTables.view().bytes();
  }

  /** The age of the oldest commit that is not flushed; zero if there is none. */
  public Duration unflushedAge() {
    long oldestMs = memTables.view().oldestCommitMs();
    return Duration.ofMillis(oldestMs == 0 ? 0 : clock.millis() - oldestMs);
  }

  /** Writes every ordered commit to SST files. Waits for the commits to become visible. */
  public FlushResult flush() {
    return maintenance.flush();
  }

  /**
   * Creates a copy of the engine's files in {@code directory}, which must not exist yet. Flush and
   * prune wait until it is complete, so everything up to its revision is in SST files, and it needs
   * no log.
   */
  public CheckpointDescriptor checkpoint(Path directory) {
    return maintenance.betweenSteps(() -> flushAndCopy(directory));
  }

  private CheckpointDescriptor flushAndCopy(Path directory) {
    var _ = flush();
    storage.checkpoint(directory);
    return new CheckpointDescriptor(
        storeId,
        new Revision(maintenance.flushed()),
        new Revision(meta.ceiling().revision()), // at or above the one in the copy
        format.version());
  }

  /** The logged policy of retention. */
  public RetentionPolicy retentionPolicy() {
    return retention.policy();
  }

  /**
   * Returns the retention in force, and how far history reaches. Takes a few seeks for each range.
   */
  public RetentionStatus retention() {
    state.requireNotClosed();
    return retention.status();
  }

  /**
   * Whether the last {@link #retention} has found history shortened for its size. Reads nothing.
   */
  public boolean wasHistoryShortened() {
    return retention.wasShortened();
  }

  /** For each key, the oldest revision that can be read without a hold. */
  public SafePoints safePoints() {
    return registry.safePoints();
  }

  /** Sets the bound on the bytes of history that applies if the policy has none. */
  public void setDefaultMaxHistoryBytes(long bytes) {
    retention.setDefaultMaxBytes(bytes);
  }

  /**
   * Lets the next prune remove about so many bytes of the oldest history under the default rule, as
   * far as a bound on its size could. In a cluster this works on the leader only, with its next
   * cutoffs.
   */
  public void giveUpHistory(long bytes) {
    retention.giveUp(bytes);
  }

  /**
   * Removes versions that are no longer needed, and old log records. Lets flushes go first. A
   * follower throws STORE_UNAVAILABLE for a request with a rule of its own, unless it is a dry run.
   */
  public PruneResult prune(PruneRequest request) {
    return maintenance.prune(request);
  }

  /** Removes old versions from every file. */
  public Eraser eraser() {
    return eraser;
  }

  /**
   * Rewrites all SST files to free the space of removed rows. Blocks. Throws SHUTTING_DOWN if the
   * store closes meanwhile.
   */
  public void compact() {
    compacting(garbage::compactAll);
  }

  /**
   * Sets whether heavy writes may postpone the compaction of level 0, as they may by default.
   * Called by one thread at a time.
   */
  public void allowPostponedCompaction(boolean allowed) {
    maintenance.allowPostponedCompaction(allowed);
  }

  /** Whether {@link #compactGarbage} would do anything. */
  public boolean isWorthCompacting(long freeBytes) {
    return state.isLive() && garbage.isWorthCompacting(freeBytes);
  }

  /**
   * Compacts like {@link #compact}, but rewrites only files of which at least a quarter is removed
   * rows, if they fit into {@code freeBytes}. Returns the bytes of all SST files afterwards.
   */
  public long compactGarbage(long freeBytes) {
    compacting(() -> garbage.compact(freeBytes));
    return storage.stats().totalSstBytes();
  }

  private void compacting(Runnable compaction) {
    state.requireLive();
    try {
      compaction.run();
    } catch (StoreException e) {
      state.requireNotClosed();
      throw e;
    }
  }

  /** Bytes of the idempotency records and expiries that were removed since the store was opened. */
  public long removedMetaBytes() {
    return idempotency.expiredBytes() + expiries.removedBytes();
  }

  /** How many keys have flushed versions, deleted ones included. May read a few thousand rows. */
  public long estimateFlushedKeys() {
    state.requireNotClosed();
    return keyCount.get(storage);
  }

  public StoreStatus status() {
    return status(storage.stats());
  }

  /** Returns the current status, with statistics of the engine that were just read. */
  public StoreStatus status(StorageStats engine) {
    MemTableView view = memTables.view();
    long visible = watermarks.visible();
    return new StoreStatus(
        storeId,
        state.state(),
        state.reason(),
        settings.durability(),
        new StoreStatus.Revisions(
            new Revision(visible),
            new Revision(watermarks.durable()),
            new Revision(maintenance.flushed()),
            new Revision(registry.highestSafePoint()),
            lost.ranges()),
        new StoreStatus.Unflushed(
            view.bytes(),
            view.unflushed().stream().mapToLong(MemTable::versions).sum(),
            view.unflushed().stream().mapToLong(MemTable::keyCount).sum(),
            view.oldestCommitMs()),
        new StoreStatus.Snapshots(
            registry.size(),
            new Revision(registry.oldest(visible)),
            registry.oldestReaderAgeNanos(),
            holds.count()),
        revisions.clockStepsBack(),
        commitLog().bytes(),
        engine);
  }

  public StoreState state() {
    return state.state();
  }

  /** Why the store is not open; empty while it is. */
  public String stateReason() {
    return state.reason();
  }

  /**
   * Returns the first {@code STORAGE_CORRUPTED} that a read or the engine has met since the store
   * was opened, or null. Throws STORE_UNAVAILABLE once the engine is closed.
   */
  public @Nullable StoreException damage() {
    StoreException ofRead = damage.get();
    return ofRead == null ? storage.damage() : ofRead;
  }

  /**
   * Reads every block of the engine's files at full speed. Throws {@code STORAGE_CORRUPTED} at the
   * first damaged one, which {@link #damage} returns from then on.
   */
  public void verifyFiles() {
    storage.files().forEach(storage::verify);
  }

  /** Verifies like {@link #verifyFiles}, but only the small files that every opening reads. */
  public void verifyManifest() {
    storage.files().stream().limit(1).forEach(storage::verify);
  }

  /**
   * Makes a standalone store read-only for good if its engine has met a damaged file, and returns
   * whether it has. Reopening would not cure that. A node of a cluster continues until it is
   * repaired, and damage to the log does not count, since flushed records are redundant.
   */
  public boolean stopIfDamaged() {
    StoreException damage = storage.damage();
    if (damage == null || settings.isReplica()) {
      return false;
    }
    if (state.stayReadOnly(damage.detail())) {
      log.error(
          "The store is read-only until its corrupt file is repaired. {}", damage.getMessage());
      commits.stop();
      commits.awaitSettled();
      try {
        logSync.sync(watermarks.visible()); // no flush will follow
      } catch (StoreException e) {
        log.error(
            "Cannot sync the commit log; commits above revision {} may be lost at the next start."
                + " Check the disk.",
            durable(),
            e);
      }
    }
    return true;
  }

  /** Returns the tasks that verify the files of the engine and of the log. */
  public List<ScrubTask> scrubTasks() {
    List<ScrubTask> tasks = new ArrayList<>();
    for (StorageFile file : storage.files()) {
      tasks.add(new ScrubTask("db/" + file.name(), () -> verify(file)));
    }
    for (String segment : commitLog().segments()) {
      tasks.add(new ScrubTask("log/" + segment, () -> verifySegment(segment)));
    }
    return tasks;
  }

  private long verify(StorageFile file) {
    storage.verify(file);
    return file.bytes();
  }

  private long verifySegment(String segment) {
    SegmentReport report = commitLog().verify(segment);
    if (!report.damage().isEmpty()) {
      if (state.isLive()) {
        var _ = flush(); // the heap has the only intact copy of an unflushed record
      }
      String damage =
          report.damage().stream().limit(10).map(Object::toString).collect(joining(" "));
      throw StoreErrors.corrupted("segment %s of the log: %s".formatted(segment, damage), null);
    }
    return report.bytes();
  }

  /** Tells clients why the reopening has to wait. Returns whether that is news. */
  public boolean updateReopenReason(String reason) {
    return state.updateReopenReason(reason);
  }

  /** Whether an error has made the store read-only, and opening it again may cure that. */
  public boolean needsReopening() {
    return state.needsReopening();
  }

  /**
   * Makes the store read-only after its engine has failed in the background, for instance in a
   * compaction: see {@link StorageStats#backgroundErrors}.
   */
  public void engineFailed() {
    commits.becomeReadOnly(
        "The storage engine has failed in the background.", StoreErrors.engineFailed());
  }

  /**
   * Closes a store that failed, without writing anything. Refuses all calls with {@code reason},
   * closes the engine, and waits for calls under way. Idempotent.
   */
  public void abandon(String reason) {
    state.closeToBeReplaced(reason);
    commits.stop();
    commits.giveUp(); // closing takes for as long as the disk hangs
    try {
      closeEngine(); // first, so that a flush or prune under way ends at its next call
    } finally {
      maintenance.exclusively(
          () -> Invariant.check(!state.isLive(), "an abandoned store must not accept writes"));
      openedLog.close();
    }
  }

  /**
   * What a store that was closed or abandoned leaves to the one that replaces it. A store that was
   * opened read-only passes on what it got, which may be null.
   */
  public @Nullable ReopenState reopenState() {
    return reopenState.get();
  }

  private ReopenState currentReopenState() {
    List<MemTable> unflushed =
        settings.durability() == Durability.FLUSH_ONLY
            ? memTables.view().unflushed().reversed()
            : List.of();
    return new ReopenState(
        storeId, watermarks.durable(), revisions.lastAssigned(), watermarks.visible(), unflushed);
  }

  /** The highest revision that was assigned. */
  public Revision lastAssigned() {
    return new Revision(revisions.lastAssigned());
  }

  /** Closes the store like {@link #close()}, and then refuses all calls with {@code reason}. */
  public void closeToBeReplaced(String reason) {
    maintenance.exclusively(() -> flushAndClose(() -> state.closeToBeReplaced(reason)));
  }

  /** Flushes, notes the highest assigned revision, and closes the engine. Idempotent. */
  @Override
  public void close() {
    maintenance.exclusively(() -> flushAndClose(state::close));
  }

  private void flushAndClose(Runnable markClosed) {
    if (state.state() == StoreState.CLOSED) {
      return;
    }
    try {
      if (state.isLive()) {
        var _ = flush();
        revisions.close();
        syncedFile.raiseTo(commitLog().bounds().durable());
      }
    } finally {
      markClosed.run();
      commits.stop();
      closeFiles();
    }
  }

  private void closeFiles() {
    try {
      openedLog.close();
    } finally {
      closeEngine();
    }
  }

  private void closeEngine() {
    try (storage) {
      readOnlyStorage.close(); // the engine would wait for its cursors
    }
  }
}
