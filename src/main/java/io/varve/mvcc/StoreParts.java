package io.varve.mvcc;

import io.varve.commit.CommitObserver;
import io.varve.commit.CommitPipeline;
import io.varve.commit.RevisionAllocator;
import io.varve.commit.StoreStateMachine;
import io.varve.commit.Watermarks;
import io.varve.log.Commit;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTables;
import io.varve.model.Durability;
import io.varve.model.FirstDamage;
import io.varve.model.StoreId;
import io.varve.storage.ReadOnlyStorage;
import io.varve.storage.StorageService;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongConsumer;

/** The parts of a store, wired: what a start recovers, upkeep works on, and readers use. */
final class StoreParts {
  final ReentrantLock commitLock = new ReentrantLock();
  final StoreStateMachine gate = new StoreStateMachine();
  final FirstDamage damage = new FirstDamage();
  final Watermarks visibility = new Watermarks();

  final StorageService storage;
  final ReadOnlyStorage readOnlyStorage;
  final StoreMeta meta;
  final StoreFormat format;
  final StoreId storeId;
  final OpenedLog log;
  final SyncedFile syncedFile;
  final MvccSettings settings;
  final InstantSource clock;

  final SnapshotRegistry registry;
  final MemTables overlay;
  final RecentDeletes deleted;
  final RevisionAllocator revisions;
  final IdempotencyTable outcomes;
  final ExpiryTable expiries;
  final LostHistory lost;
  final CommitTimes times;
  final CommitHistory history;
  final ReadCache cache;
  final Snapshots snapshots;
  final LogPins pins;
  final CommitReader durableCommits;
  final CommitObserver observer;
  final CommitPipeline commits;
  final LogSync logSync;
  final MetadataLog state;
  final Holds holds;
  final Garbage garbage;
  final Maintenance maintenance;

  StoreParts(
      StorageService storage,
      StoreMeta meta,
      StoreId storeId,
      OpenedLog log,
      SyncedFile syncedFile,
      MvccSettings settings,
      InstantSource clock,
      MvccListener listener) {
    this.storage = storage;
    this.readOnlyStorage = new ReadOnlyStorage(storage);
    this.meta = meta;
    this.format = new StoreFormat(meta, settings.logs().replication());
    this.storeId = storeId;
    this.log = log;
    this.syncedFile = syncedFile;
    this.settings = settings;
    this.clock = clock;
    this.registry = new SnapshotRegistry(new KeyChanges(log.log())::noneBetween);
    // Room for what was flushed while the oldest transaction ran, as much as may wait for a flush.
    this.overlay = new MemTables(commitLock, settings.overlay().maxBytes());
    TombstoneRunCache runs = new TombstoneRunCache(overlay);
    VersionScan scan = new VersionScan(overlay, runs, storage);
    this.deleted = new RecentDeletes(runs, scan, registry, visibility, RecentDeletes.LOOK_AFTER);
    this.revisions =
        new RevisionAllocator(
            commitLock, reservation(meta, settings), clock, settings.revisionBlock());
    CommitClock logTime = new CommitClock();
    this.outcomes =
        new IdempotencyTable(storage, isOfGroup() ? logTime : clock, settings.outcomes());
    this.expiries = new ExpiryTable(storage, clock);
    this.lost = new LostHistory(storage, clock);
    this.times = new CommitTimes(overlay, visibility, new TimeIndex(storage));
    this.history = new CommitHistory(overlay, log.log());
    this.cache = new ReadCache(settings.cacheMaxBytes());
    VersionReader reader = new VersionReader(overlay, cache, storage, times);
    this.snapshots =
        new Snapshots(
            registry,
            visibility,
            revisions,
            gate,
            lost,
            times,
            reader,
            scan,
            new RecentChanges(log.log(), reader),
            format,
            damage,
            clock);
    this.pins = new LogPins(clock);
    this.durableCommits = new CommitReader(overlay, log, visibility, snapshots, pins);
    this.observer = new Observer(format, deleted, outcomes, expiries, logTime, listener);
    this.commits =
        new CommitPipeline(
            commitLock,
            overlay,
            settings.overlay(),
            revisions,
            log.log(),
            visibility,
            gate,
            observer);
    this.logSync = new LogSync(log.log(), syncedFile, visibility, gate, commits);
    this.state = new MetadataLog(overlay, meta, commits, logSync, isOfGroup());
    this.holds =
        new Holds(storage, state, registry, snapshots::register, gate, clock, settings.holds());
    this.garbage = new Garbage(storage, this::removedMetaBytes);
    this.maintenance = new Maintenance(this);
  }

  /** Whether the store is one of a group of replicas, one of which leads. */
  boolean isOfGroup() {
    return settings.logs().replication() != null;
  }

  /** What this store leaves to the one that replaces it. */
  ReopenState survivors() {
    List<MemTable> kept =
        settings.durability() == Durability.FLUSH_ONLY
            ? overlay.view().unflushed().reversed()
            : List.of();
    return new ReopenState(
        storeId, visibility.durable(), revisions.lastAssigned(), visibility.visible(), kept);
  }

  private static LongConsumer reservation(StoreMeta meta, MvccSettings settings) {
    if (settings.logs().replication() != null) {
      // Revisions that the group has not agreed on were never seen, so the next leader may assign
      // them again.
      return _ -> {};
    }
    boolean visibleEarly = settings.durability().visibleBeforeDurable();
    return ceiling -> meta.writeCeiling(new StoreMeta.Ceiling(ceiling, visibleEarly));
  }

  private record Observer(
      StoreFormat format,
      RecentDeletes deleted,
      IdempotencyTable outcomes,
      ExpiryTable expiries,
      CommitClock logTime,
      MvccListener listener)
      implements CommitObserver {
    @Override
    public void ordered(Commit commit) {
      format.raiseFor(commit);
      deleted.written(commit);
      outcomes.add(commit);
      expiries.add(commit);
      logTime.reached(commit.timeMs());
    }

    @Override
    public void flushNeeded() {
      listener.flushNeeded();
    }

    @Override
    public void failed(String reason, Throwable cause) {
      listener.becameReadOnly(reason, cause);
    }
  }

  long removedMetaBytes() {
    return outcomes.expiredBytes() + expiries.removedBytes();
  }
}
