package io.varve.mvcc.flush;

import io.varve.log.LogRecord;
import io.varve.log.codec.VersionValueCodec;
import io.varve.memtable.ImmutableMemTables;
import io.varve.memtable.ImmutableMemTables.KeyVisitor;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTables;
import io.varve.memtable.VersionNode;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.history.RangeMap;
import io.varve.mvcc.prune.FlushIndexer;
import io.varve.mvcc.prune.GarbageCompactor;
import io.varve.mvcc.prune.PruneRule;
import io.varve.mvcc.prune.PruneSafePoint;
import io.varve.mvcc.read.HeldRevisions;
import io.varve.mvcc.read.ReadCache;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.Flush;
import io.varve.mvcc.table.Table;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SortedRowWriter;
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
   *
   * After the ingestion the read cache learns the newest version of each key. Only then do the
   * memtables leave the view of readers.
   */

  private final VersionTables tables;
  private final StorageService storage;
  private final MemTables memTables;
  private final SnapshotRegistry registry;
  private final ReadCache cache;
  private final List<Table> others;
  private final FlushIndexer.Factory indexers;
  private final GarbageCompactor garbage;
  private final Supplier<RangeMap<PruneRule>> retention;
  private final PruneSafePoint safePoint;

  /** Written by the maintenance thread, and read by any thread. */
  private volatile long flushed;

  /** False from the start of an ingestion until the read cache has learned its versions. */
  private boolean isCacheCurrent = true;

  /** Kept until a flush succeeds, so that all attempts together take half of the free space. */
  private @Nullable ValueRelocation relocation;

  /** Creates the flusher. {@code others} are the tables beside those of the versions, in order. */
  public Flusher(
      VersionTables tables,
      MemTables memTables,
      PruneSafePoint safePoint,
      ReadCache cache,
      List<Table> others,
      FlushIndexer.Factory indexers,
      GarbageCompactor garbage,
      Supplier<RangeMap<PruneRule>> retention) {
    this.tables = tables;
    this.storage = tables.storage();
    this.memTables = memTables;
    this.registry = safePoint.snapshots();
    this.cache = cache;
    this.others = others;
    this.indexers = indexers;
    this.garbage = garbage;
    this.retention = retention;
    this.safePoint = safePoint;
    this.flushed = tables.state().flushed();
  }

  /** The revision up to which everything is in SST files. */
  public long flushed() {
    return flushed;
  }

  /**
   * Freezes the active memtable, calls {@code prepare} with its last revision, and writes it out.
   */
  public FlushResult flush(LongConsumer prepare) {
    FlushResult result = FlushResult.none(new Revision(flushed));
    // Before the freeze, for the frozen memtables may hold some of these.
    HeldRevisions held = registry.held();
    if (memTables.freeze() != null) {
      List<MemTable> oldestFirst = memTables.view().immutable();
      ImmutableMemTables immutable = new ImmutableMemTables(oldestFirst);
      prepare.accept(immutable.lastRevision());
      result = flush(immutable, held);
      flushed = immutable.lastRevision();
    }
    memTables.trim(registry.oldestReader());
    return result;
  }

  /**
   * Writes out the immutable memtables, all of whose commits are visible and synced in the log.
   *
   * @param held the revisions that were in use before the memtables were frozen. These revisions
   *     are kept because a hold whose row this flush writes may have been released since, and a
   *     checkpoint would then contain the row but not the release
   */
  private FlushResult flush(ImmutableMemTables immutable, HeldRevisions held) {
    long started = System.nanoTime();
    Flush flush = Flush.writeRows(storage, others, immutable);

    RangeMap<PruneRule> rules = retention.get();
    // The change index must get every version that an earlier attempt has stored.
    boolean isRepeated =
        Math.max(PreparedVersions.upTo(storage), tables.reload().flushed())
            >= immutable.firstRevision();
    FlushCollapse collapse =
        isRepeated ? null : FlushCollapse.plan(immutable, rules, safePoint, held);
    Written written =
        ingestWithRoom(
            flush, collapse, () -> indexers.begin(rules, flushed, FlushIndexer.Records.of(flush)));
    immutable.forEachKey(this::cacheNewest, this::cacheNewest);
    isCacheCurrent = true;
    relocation = null;
    flush.ingested();
    long oldestSnapshot = registry.oldestReader();
    for (MemTable memTable : immutable.oldestFirst()) {
      memTables.drop(memTable, oldestSnapshot);
    }
    return new FlushResult(
        new Revision(immutable.lastRevision()),
        immutable.recordCount() - flush.changes(LogRecord.class).size(),
        immutable.keyCount(),
        written.versions(),
        written.collapsed(),
        written.bytes(),
        Duration.ofNanos(System.nanoTime() - started));
  }

  private void cacheNewest(Key key, List<VersionNode> newestFirst) {
    VersionNode newest = newestFirst.getFirst();
    cache.replace(key, newest.revision(), newest.value());
  }

  private record Written(long versions, long collapsed, long bytes) {}

  private Written ingestWithRoom(
      Flush flush, @Nullable FlushCollapse collapse, Supplier<FlushIndexer> indexer) {
    Written written = ingestVersions(flush, collapse, indexer.get());
    if (written != null) {
      return written;
    }
    if (relocation == null) {
      relocation =
          new ValueRelocation(
              tables, key -> memTables.view().mayChange(key), storage.stats().diskFreeBytes());
    }
    relocation.run();
    return Objects.requireNonNull(
        ingestVersions(flush, collapse, indexer.get()),
        "nothing is left to move after a relocation");
  }

  /** Returns null, and ingests nothing, if the replaced versions do not fit on the disk. */
  private @Nullable Written ingestVersions(
      Flush flush, @Nullable FlushCollapse collapse, FlushIndexer indexer) {
    ImmutableMemTables immutable = flush.memTables();
    try (SstIngestion history = storage.ingest(ColumnFamily.VERSIONS);
        SstIngestion current = storage.ingest(ColumnFamily.CURRENT)) {
      var files =
          new FlushIngestion(
              tables,
              history,
              current,
              flush,
              garbage,
              isCacheCurrent ? cache : null,
              collapse == null ? null : safePoint);
      isCacheCurrent = false;
      SortedRowWriter first = indexer.indexing(files.newWriter());
      SortedRowWriter rest = immutable.isLarge() ? indexer.indexing(files.newWriter()) : first;
      VersionWriter lower = new VersionWriter(first, collapse);
      VersionWriter upper = new VersionWriter(rest, collapse);
      var deletes = new RangeDeleteExpander(tables, immutable, cache, first);
      if (immutable.deletedRanges().isEmpty()) {
        immutable.forEachKey(lower, upper);
      } else {
        deletes.writeAmong(lower);
      }
      if (!files.finish()) {
        return null;
      }
      indexer.countKeys(immutable, deletes::keysChangedBy);
      indexer.finish();
      files.commit();
      return new Written(
          lower.written + upper.written + deletes.written(),
          lower.collapsed + upper.collapsed,
          history.bytes() + current.bytes());
    }
  }

  /** Writes and counts the retained versions of the keys that it visits. */
  private static final class VersionWriter implements KeyVisitor {
    private final SortedRowWriter rows;
    private final @Nullable FlushCollapse collapse;
    private long written;
    private long collapsed;

    VersionWriter(SortedRowWriter rows, @Nullable FlushCollapse collapse) {
      this.rows = rows;
      this.collapse = collapse;
    }

    @Override
    public void visit(Key key, List<VersionNode> newestFirst) {
      if (collapse == null || newestFirst.size() == 1) {
        newestFirst.forEach(version -> put(key, version));
        return;
      }
      long before = written;
      var _ = collapse.forEachKept(key, newestFirst, version -> put(key, version));
      collapsed += newestFirst.size() - (written - before);
    }

    private void put(Key key, VersionNode version) {
      rows.put(
          VersionedKeyCodec.encode(key, version.revision()),
          VersionValueCodec.encode(version.value()));
      written++;
    }
  }
}
