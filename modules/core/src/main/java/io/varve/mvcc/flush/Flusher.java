package io.varve.mvcc.flush;

import io.varve.memtable.ImmutableMemTables;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTables;
import io.varve.memtable.Parallel;
import io.varve.model.Revision;
import io.varve.model.history.RangeMap;
import io.varve.mvcc.cache.ReadCache;
import io.varve.mvcc.prune.FlushIndexer;
import io.varve.mvcc.prune.GarbageCompactor;
import io.varve.mvcc.prune.PruneRule;
import io.varve.mvcc.prune.PruneSafePoint;
import io.varve.mvcc.read.CacheWarmer;
import io.varve.mvcc.read.HeldRevisions;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.table.Flush;
import io.varve.mvcc.table.Table;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageService;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Writes immutable memtables out as SST files. Used by one maintenance thread. */
public final class Flusher {
  /*
   * The order of the steps matters. The log was synced before: ingested files are durable at once
   * and must not outrun it. Then one synced batch writes the rows of
   * the tables in `meta`. Then comes the change index. Last come the history
   * and then the current table, whose ingestion has the flushed revision.
   * A crash in between leaves the flushed revision where it
   * was, and the next start replays the log from there: every step can be done twice.
   *
   * A large flush is written by two threads, half of the keys each; the order of the steps stays.
   * A flush of large commits writes its files while the log is synced, because the files take effect
   * only with their ingestion.
   */

  private final VersionTables tables;
  private final StorageService storage;
  private final MemTables memTables;
  private final RunEviction eviction;
  private final SnapshotRegistry registry;
  private final ReadCache cache;
  private final List<Table> others;
  private final FlushIndexer.Factory indexers;
  private final GarbageCompactor garbage;
  private final Supplier<RangeMap<PruneRule>> retention;
  private final PruneSafePoint safePoint;

  /** Written by the maintenance thread, and read by any thread. */
  private volatile long flushed;

  /** False from the start of an ingestion until it has succeeded. */
  private boolean isCacheCurrent = true;

  /** Kept until a flush succeeds, so that all attempts together take half of the free space. */
  private @Nullable ValueRelocation relocation;

  /** Creates the flusher. {@code others} are the tables beside those of the versions, in order. */
  public Flusher(
      VersionTables tables,
      RunEviction eviction,
      PruneSafePoint safePoint,
      ReadCache cache,
      List<Table> others,
      FlushIndexer.Factory indexers,
      GarbageCompactor garbage,
      Supplier<RangeMap<PruneRule>> retention) {
    this.tables = tables;
    this.storage = tables.storage();
    this.eviction = eviction;
    this.memTables = eviction.memTables();
    this.registry = safePoint.snapshots();
    this.cache = cache;
    this.others = others;
    this.indexers = indexers;
    this.garbage = garbage;
    this.retention = retention;
    this.safePoint = safePoint;
    this.flushed = tables.state().flushed();
  }

  public RunEviction eviction() {
    return eviction;
  }

  /** The revision up to which everything is in SST files. */
  public long flushed() {
    return flushed;
  }

  /**
   * Freezes the active memtable, and writes it out.
   *
   * @param awaitVisible waits until a revision is visible
   * @param syncLog puts the log up to a revision on stable storage
   */
  public FlushResult flush(LongConsumer awaitVisible, LongConsumer syncLog) {
    FlushResult result = FlushResult.none(new Revision(flushed));
    // Before the freeze, for the frozen memtables may hold some of these.
    HeldRevisions held = registry.held();
    if (memTables.freeze() != null) {
      List<MemTable> oldestFirst = memTables.view().immutable();
      ImmutableMemTables immutable = new ImmutableMemTables(oldestFirst);
      awaitVisible.accept(immutable.lastRevision());
      var flush = new Flush(immutable);
      Runnable firstSteps =
          () -> {
            syncLog.accept(immutable.lastRevision());
            flush.writeRows(storage, others);
          };
      try (var start = new Parallel(firstSteps, immutable.isLoad())) {
        result = flush(flush, start, held);
      }
      flushed = immutable.lastRevision();
    }
    memTables.trim(registry.oldestReader());
    return result;
  }

  /**
   * Writes out the immutable memtables, all of whose commits are visible.
   *
   * @param held the revisions that were in use before the memtables were frozen. These revisions
   *     are kept because a hold whose row this flush writes may have been released since, and a
   *     checkpoint would then contain the row but not the release
   */
  private FlushResult flush(Flush flush, Parallel start, HeldRevisions held) {
    long started = System.nanoTime();
    ImmutableMemTables immutable = flush.memTables();

    RangeMap<PruneRule> rules = retention.get();
    // The change index must get every version that an earlier attempt has stored.
    boolean isRepeated =
        Math.max(PreparedVersions.upTo(storage), tables.reload().flushed())
            >= immutable.firstRevision();
    // Planning reads all versions once more, and large commits hardly replace each other's keys.
    FlushCollapse collapse =
        isRepeated || immutable.isLoad()
            ? null
            : FlushCollapse.plan(immutable, rules, safePoint, held);
    FlushIngestion files = ingest(flush, start, rules, collapse);
    if (files == null) {
      start.join();
      relocate();
      files =
          Objects.requireNonNull(
              ingest(flush, start, rules, collapse), "nothing is left to move after a relocation");
    }
    isCacheCurrent = true;
    relocation = null;
    flush.ingested();
    eviction.flushed(immutable);
    long oldestSnapshot = registry.oldestReader();
    for (MemTable memTable : immutable.oldestFirst()) {
      memTables.drop(memTable, oldestSnapshot);
    }
    if (immutable.isLoad()) {
      new CacheWarmer(memTables, tables, cache).start(immutable.spanOfRuns());
    }
    return files.result(Duration.ofNanos(System.nanoTime() - started));
  }

  private void relocate() {
    if (relocation == null) {
      relocation =
          new ValueRelocation(
              tables, key -> memTables.view().mayChange(key), storage.stats().diskFreeBytes());
    }
    relocation.run();
  }

  /** Returns null, and ingests nothing, if the replaced versions do not fit on the disk. */
  private @Nullable FlushIngestion ingest(
      Flush flush, Parallel start, RangeMap<PruneRule> rules, @Nullable FlushCollapse collapse) {
    ImmutableMemTables immutable = flush.memTables();
    FlushIndexer indexer =
        indexers.begin(rules, flushed, FlushIndexer.Records.of(flush), start::join);
    try (SstIngestion history = storage.ingest(ColumnFamily.VERSIONS);
        SstIngestion current = storage.ingest(ColumnFamily.CURRENT);
        var files =
            new FlushIngestion(
                tables, history, current, flush, garbage, cache, isCacheCurrent, collapse)) {
      isCacheCurrent = false;
      FlushIngestion.Writer lower = files.newWriter(indexer.newWriter());
      var deletes = new RangeDeleteExpander(tables, immutable, lower);
      if (immutable.deletedRanges().isEmpty()) {
        immutable.forEachKey(
            lower, immutable.isLarge() ? files.newWriter(indexer.newWriter()) : lower);
      } else {
        deletes.writeAll();
      }
      if (!files.finish()) {
        return null;
      }
      start.join();
      indexer.countKeys(immutable, deletes::keysChangedBy);
      indexer.finish();
      files.commit();
      return files;
    }
  }
}
