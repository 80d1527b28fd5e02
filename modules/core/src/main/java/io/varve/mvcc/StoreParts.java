package io.varve.mvcc;

import io.varve.commit.CommitClock;
import io.varve.commit.CommitObserver;
import io.varve.commit.CommitPipeline;
import io.varve.commit.MetadataLog;
import io.varve.commit.RevisionAllocator;
import io.varve.commit.StoreStateMachine;
import io.varve.commit.Watermarks;
import io.varve.log.CommitLog;
import io.varve.log.LogRecord;
import io.varve.log.LogReplication;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTables;
import io.varve.model.StoreId;
import io.varve.model.api.Durability;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.cache.ReadCache;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.erasure.ErasureTable;
import io.varve.mvcc.expiry.ExpiryTable;
import io.varve.mvcc.flush.CompactionPostponement;
import io.varve.mvcc.flush.Flusher;
import io.varve.mvcc.flush.RunEviction;
import io.varve.mvcc.holds.HoldTable;
import io.varve.mvcc.holds.RevisionHolds;
import io.varve.mvcc.idempotency.IdempotencyTable;
import io.varve.mvcc.index.ChangeIndex;
import io.varve.mvcc.index.KeyCountTable;
import io.varve.mvcc.mirror.MirroredRangeTable;
import io.varve.mvcc.prune.FlushIndexer;
import io.varve.mvcc.prune.GarbageCompactor;
import io.varve.mvcc.prune.LogTrimmer;
import io.varve.mvcc.prune.PruneProgress;
import io.varve.mvcc.prune.PruneSafePoint;
import io.varve.mvcc.prune.PruneStep;
import io.varve.mvcc.prune.Pruner;
import io.varve.mvcc.prune.RetentionTable;
import io.varve.mvcc.read.CommitReader;
import io.varve.mvcc.read.CommitTimes;
import io.varve.mvcc.read.LogPins;
import io.varve.mvcc.read.SnapshotManager;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.read.UnchangedKeysCheck;
import io.varve.mvcc.read.VersionReader;
import io.varve.mvcc.recovery.OpenedLog;
import io.varve.mvcc.recovery.ReopenState;
import io.varve.mvcc.recovery.SyncedRevisionFile;
import io.varve.mvcc.schema.AuthorTable;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.SecretTable;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.table.Table;
import io.varve.storage.ReadOnlyStorage;
import io.varve.storage.StorageService;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;

/**
 * The parts of one open store, wired together. Only the classes that make up {@link MvccStore} read
 * them.
 */
final class StoreParts {
  final ReentrantLock commitLock = new ReentrantLock();
  final StoreStateMachine state = new StoreStateMachine();
  final Watermarks watermarks = new Watermarks();

  final StoreId storeId;
  final MvccSettings settings;
  final InstantSource clock;
  final StorageService storage;
  final ReadOnlyStorage readOnlyStorage;
  final MvccListener listener;
  final OpenedLog openedLog;
  final CommitLog log;
  final SyncedRevisionFile syncedFile;

  final VersionTables tables;
  final StoreMeta meta;
  final StoreFormat format;
  final IdempotencyTable idempotency;
  final MirroredRangeTable mirroredRanges;
  final ExpiryTable expiries;
  final CoordinationTable coordination;
  final LostRevisionTable lost;
  final ErasureTable erasures;
  final SecretTable secrets;

  /** The tables that commits, flushes, prunes and the start walk, in order. */
  final List<Table> sideTables;

  final MemTables memTables;
  final ReadCache cache;
  final SnapshotRegistry registry;
  final VersionReader reader;
  final SnapshotManager snapshots;
  final CommitReader commitReader;

  final RevisionAllocator revisions;
  final CommitPipeline commits;
  final LogSyncer logSync;
  final MetadataLog metadataLog;
  final RevisionHolds holds;
  final CommitObserver observer;

  final StoreRetention retention;
  final PruneProgress pruneProgress;
  final CommitTimes times;
  final GarbageCompactor garbage;

  final MaintenanceCoordinator maintenance;

  final RetentionTable logged;

  /** Wires a store, which is not usable before its {@link StoreRecovery}. */
  StoreParts(
      StorageService storage,
      StoreId storeId,
      OpenedLog openedLog,
      LogEventForwarder events,
      MvccSettings settings,
      InstantSource clock,
      MvccListener listener) {
    this.storeId = storeId;
    this.settings = settings;
    this.clock = clock;
    this.storage = storage;
    this.readOnlyStorage = new ReadOnlyStorage(storage);
    this.openedLog = openedLog;
    this.log = openedLog.log();
    this.listener = listener;
    this.syncedFile = new SyncedRevisionFile(settings.directory(), storeId);

    CommitClock commitClock = new CommitClock();
    meta = new StoreMeta(storage);
    format = new StoreFormat(meta);
    lost = new LostRevisionTable(storage, clock);
    idempotency =
        new IdempotencyTable(
            storage, clock, settings.isReplica() ? commitClock : clock, lost::ranges);
    mirroredRanges = new MirroredRangeTable(storage);
    expiries = new ExpiryTable(storage, clock);
    coordination = new CoordinationTable(storage);
    erasures = new ErasureTable(storage);
    secrets = new SecretTable(storage);
    logged = new RetentionTable(storage, watermarks);
    var flushedHolds = new HoldTable(storage);
    // A loss is recorded before any table builds on the revisions that follow it.
    sideTables =
        List.of(
            lost,
            new TimeIndex(storage),
            new AuthorTable(storage),
            new KeyCountTable(storage),
            idempotency,
            mirroredRanges,
            expiries,
            coordination,
            flushedHolds,
            erasures,
            secrets,
            logged);

    // Flushed memtables are retained for conflict checks, as many bytes as may wait for a flush.
    memTables = new MemTables(commitLock, settings.limits().memTables().maxBytes());
    revisions =
        new RevisionAllocator(
            commitLock, reservation(meta, settings), clock, settings.revisionBlock());
    registry = new SnapshotRegistry(new UnchangedKeysCheck(log)::noneBetween);
    times = new CommitTimes(memTables, watermarks, new TimeIndex(storage));
    cache = new ReadCache(settings.limits().cache());
    LogPins pins = new LogPins(clock);
    tables = new VersionTables(storage);
    reader = new VersionReader(memTables, cache, tables, times);
    snapshots = new SnapshotManager(reader, registry, revisions, state, lost, clock);
    commitReader =
        new CommitReader(memTables, log, events::damagedUpTo, watermarks, snapshots, pins);

    observer = new StoreCommitObserver(snapshots, sideTables, commitClock, listener);
    commits =
        new CommitPipeline(
            commitLock,
            memTables,
            settings.limits().memTables(),
            revisions,
            log,
            watermarks,
            state,
            observer);
    events.bind(commits);
    logSync = new LogSyncer(log, syncedFile, watermarks, state, commits);
    metadataLog = new MetadataLog(commits, logSync::sync, settings.isReplica());
    holds =
        new RevisionHolds(
            flushedHolds,
            metadataLog,
            registry,
            snapshots::register,
            () -> settings.isReplica() ? logged.newest().safePoints() : SafePoints.NONE,
            state,
            clock,
            settings.limits().holds());

    var safePoint = new PruneSafePoint(storage, registry, () -> logged.inForce().policy());
    pruneProgress = new PruneProgress(storage);
    retention = new StoreRetention(this);
    var changes = new ChangeIndex(storage);
    garbage =
        new GarbageCompactor(
            storage,
            () -> idempotency.expiredBytes() + expiries.removedBytes() + changes.deletedBytes());

    Flusher flusher =
        new Flusher(
            tables,
            new RunEviction(
                memTables, settings.limits().memTables(), garbage::headroomBytes, pins, clock),
            safePoint,
            cache,
            sideTables,
            new FlushIndexer.Factory(storage, changes, pruneProgress),
            garbage,
            retention::rules);
    var step =
        new PruneStep(
            storage,
            safePoint,
            expiries,
            garbage,
            flusher::flushed,
            settings.limits().memTables().flushBytes() / 2,
            key -> memTables.view().hasVersion(key),
            settings.history().temporaryKeys());
    var trimmer =
        new LogTrimmer(
            log,
            settings.history().log(),
            pins,
            holds::lowestFrom,
            storeId,
            settings.logs().backup());
    var pruner = new Pruner(step, memTables, pruneProgress, changes, trimmer, lost, sideTables);
    maintenance =
        new MaintenanceCoordinator(
            flusher,
            pruner,
            retention,
            state,
            log,
            logSync,
            commits,
            new CompactionPostponement(storage));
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

  /** See {@link LogReplication#allowsNewRecords}. A single store has the newest format. */
  boolean allowsNewRecords() {
    LogReplication cluster = settings.logs().replication();
    return cluster == null || cluster.allowsNewRecords();
  }

  /**
   * Applies a record of the log and makes it visible. Stores that apply the same log hold the same
   * data. At startup, a store applies the records that are not flushed. A follower also applies the
   * records of its leader. Called by one thread at a time.
   */
  void apply(LogRecord logged) {
    commitLock.lock();
    try {
      memTables.apply(logged);
      observer.ordered(logged);
    } finally {
      commitLock.unlock();
    }
    if (logged instanceof LogRecord.HoldChange change) {
      holds.replay(change);
    }
    watermarks.publish(logged.revision());
  }

  /** Returns the state that this store passes on to the store that replaces it. */
  ReopenState reopenState() {
    List<MemTable> unflushed =
        settings.durability() == Durability.FLUSH_ONLY
            ? memTables.view().unflushed().reversed()
            : List.of();
    return new ReopenState(
        storeId, watermarks.durable(), revisions.lastAssigned(), watermarks.visible(), unflushed);
  }
}
