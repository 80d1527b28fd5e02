package io.varve.mvcc;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.codec.VersionValueCodec;
import io.varve.memtable.ImmutableMemTables;
import io.varve.memtable.ImmutableMemTables.KeyVisitor;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTables;
import io.varve.memtable.VersionNode;
import io.varve.model.Key;
import io.varve.model.Retention;
import io.varve.model.Revision;
import io.varve.mvcc.gc.GcSafePoint;
import io.varve.mvcc.gc.RetentionCutoff;
import io.varve.mvcc.gc.RetentionFilter;
import io.varve.mvcc.read.ReadCache;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.schema.AuthorTable;
import io.varve.mvcc.schema.Expiry;
import io.varve.mvcc.schema.ExpiryTable;
import io.varve.mvcc.schema.IdempotencyTable;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Writes immutable memtables out as SST files. Used by one maintenance thread. */
final class Flusher {
  /*
   * The order of the steps matters. The log was synced before: ingested files are durable at once
   * and must not outrun it. Then one synced batch writes the time index, the idempotency records, the
   * expiries, and the changes of state. Last come the versions, in one ingestion that has the
   * flushed revision among its first rows. A crash in between leaves the flushed revision where it
   * was, and the next start replays the log from there: every step can be done twice.
   *
   * A large flush is written by two threads, half of the keys each; the order of the steps stays.
   *
   * After the ingestion the read cache learns the newest version of each key. Only then do the
   * memtables leave the view of readers.
   */

  private final StorageService storage;
  private final MemTables memTables;
  private final SnapshotRegistry registry;
  private final ReadCache cache;
  private final ExpiryTable expiries;
  private final IdempotencyTable idempotency;
  private final RetentionCutoff cutoff;
  private final Retention retention;
  private final GcSafePoint safePoint;

  /** Written by the maintenance thread, read by all. */
  private volatile long flushed;

  Flusher(
      StorageService storage,
      MemTables memTables,
      SnapshotRegistry registry,
      ReadCache cache,
      ExpiryTable expiries,
      IdempotencyTable idempotency,
      RetentionCutoff cutoff,
      Retention retention) {
    this.storage = storage;
    this.memTables = memTables;
    this.registry = registry;
    this.cache = cache;
    this.expiries = expiries;
    this.idempotency = idempotency;
    this.cutoff = cutoff;
    this.retention = retention;
    this.safePoint = new GcSafePoint(new StoreMeta(storage), registry);
    this.flushed = VersionedKeyCodec.flushed(storage);
  }

  /** The revision up to which everything is in SST files. */
  long flushed() {
    return flushed;
  }

  /**
   * Freezes the active memtable, calls {@code prepare} with its last revision, and writes it out.
   */
  FlushResult flush(LongConsumer prepare) {
    FlushResult result = FlushResult.none(new Revision(flushed));
    long[] held =
        registry.held(); // before the freeze, for the frozen memtables may hold some of these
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
   * @param held the revisions in use before they were frozen. A hold whose row is written here may
   *     have been released since, and a checkpoint will have the row without the release
   */
  private FlushResult flush(ImmutableMemTables immutable, long[] held) {
    long started = System.nanoTime();
    StorageBatch rows = new StorageBatch();
    new TimeIndex(storage).addFlushed(rows, immutable.oldestFirst());
    var _ = new AuthorTable(storage).addFlushed(rows, immutable.oldestFirst());
    List<LogRecord> changes = stateChanges(immutable);
    changes.forEach(change -> StoreMeta.putState(rows, change));
    List<Expiry> expiring = expiries.addFlushed(rows, immutable);
    idempotency.flush(rows, immutable);
    expiries.noteFlushed(expiring);

    Written written = ingestVersions(immutable, planCollapse(immutable, held));
    immutable.forEachKey(this::cacheNewest, this::cacheNewest);
    long oldestSnapshot = registry.oldestReader();
    for (MemTable memTable : immutable.oldestFirst()) {
      memTables.drop(memTable, oldestSnapshot);
    }
    return new FlushResult(
        new Revision(immutable.lastRevision()),
        immutable.recordCount() - changes.size(),
        immutable.keyCount(),
        written.versions(),
        written.collapsed(),
        written.bytes(),
        Duration.ofNanos(System.nanoTime() - started));
  }

  /** The records that change something other than keys, in order. */
  private static List<LogRecord> stateChanges(ImmutableMemTables immutable) {
    List<LogRecord> changes = new ArrayList<>();
    immutable.forEachRecord(
        logged -> {
          if (!(logged instanceof Commit)) {
            changes.add(logged);
          }
        });
    return changes;
  }

  private void cacheNewest(Key key, List<VersionNode> newestFirst) {
    VersionNode newest = newestFirst.getFirst();
    cache.replace(key, newest.revision(), newest.value());
  }

  /**
   * Returns where the second half of the rows goes: to separate files if another thread writes
   * them.
   */
  private static SortedRowWriter restIfLarge(SstIngestion files, ImmutableMemTables immutable) {
    return immutable.isLarge() ? files.rest() : files;
  }

  /**
   * Decides which versions are no longer needed, or returns null if all must stay. Stores and
   * publishes the safe point that dropping them requires.
   */
  private @Nullable RetentionFilter planCollapse(ImmutableMemTables immutable, long[] heldBefore) {
    long oldEnough = cutoff.of(retention);
    if (oldEnough < immutable.firstRevision()) {
      return null;
    }
    int keepVersions = retention.keepVersions();
    long[] held = GcSafePoint.union(heldBefore, safePoint.held());
    RetentionFilter plan = new RetentionFilter(keepVersions, oldEnough, held);
    long raised = safePointOf(plan, immutable);
    if (raised == 0) {
      return null;
    }
    return new RetentionFilter(
        keepVersions, oldEnough, safePoint.raise(raised, immutable.lastRevision(), held));
  }

  private static long safePointOf(RetentionFilter plan, ImmutableMemTables immutable) {
    HighestSafePoint lower = new HighestSafePoint(plan);
    HighestSafePoint upper = new HighestSafePoint(plan);
    immutable.forEachKey(lower, upper);
    return Math.max(lower.safePoint, upper.safePoint);
  }

  /** Finds the safe point that a plan requires for the keys it visits. */
  private static final class HighestSafePoint implements KeyVisitor {
    private final RetentionFilter plan;
    private long safePoint;

    HighestSafePoint(RetentionFilter plan) {
      this.plan = plan;
    }

    @Override
    public void visit(Key key, List<VersionNode> versions) {
      if (versions.size() > 1) {
        safePoint = Math.max(safePoint, evaluate(plan, versions).safePoint());
      }
    }
  }

  private record Written(long versions, long collapsed, long bytes) {}

  private Written ingestVersions(ImmutableMemTables immutable, @Nullable RetentionFilter filter) {
    try (SstIngestion files = storage.ingest(ColumnFamily.VERSIONS)) {
      if (filter != null) {
        files.put(
            VersionedKeyCodec.SAFE_POINT, VersionedKeyCodec.revisionBytes(safePoint.current()));
      }
      files.put(
          VersionedKeyCodec.FLUSHED, VersionedKeyCodec.revisionBytes(immutable.lastRevision()));
      SortedRowWriter rest = restIfLarge(files, immutable);
      VersionWriter lower = new VersionWriter(files, filter);
      VersionWriter upper = new VersionWriter(rest, filter);
      long ofRanges = 0;
      if (immutable.deletedRanges().isEmpty()) {
        immutable.forEachKey(lower, upper);
      } else {
        ofRanges = writeWithRangeDeletes(immutable, files, lower);
      }
      files.commit();
      return new Written(
          lower.written + upper.written + ofRanges,
          lower.collapsed + upper.collapsed,
          files.bytes());
    }
  }

  /**
   * Writes the versions, and among them the tombstones of deleted ranges. Returns the number of
   * these tombstones.
   */
  private long writeWithRangeDeletes(
      ImmutableMemTables immutable, SortedRowWriter target, VersionWriter versions) {
    RangeDeleteExpander deletes = new RangeDeleteExpander(storage, immutable, cache, target);
    KeyVisitor both =
        (key, newestFirst) -> {
          deletes.writeBelow(key);
          versions.visit(key, newestFirst);
          deletes.writeAt(key, newestFirst.getLast().revision());
        };
    immutable.forEachKey(both, both);
    deletes.writeRest();
    return deletes.written();
  }

  /** Writes and counts the versions that stay of the keys it visits. */
  private static final class VersionWriter implements KeyVisitor {
    private final SortedRowWriter rows;
    private final @Nullable RetentionFilter filter;
    private long written;
    private long collapsed;

    VersionWriter(SortedRowWriter rows, @Nullable RetentionFilter filter) {
      this.rows = rows;
      this.filter = filter;
    }

    @Override
    public void visit(Key key, List<VersionNode> newestFirst) {
      if (filter == null || newestFirst.size() == 1) {
        newestFirst.forEach(version -> put(key, version));
        return;
      }
      boolean[] drops = evaluate(filter, newestFirst).drops();
      for (int i = 0; i < drops.length; i++) {
        if (drops[i]) {
          collapsed++;
        } else {
          put(key, newestFirst.get(i));
        }
      }
    }

    private void put(Key key, VersionNode version) {
      rows.put(
          VersionedKeyCodec.encode(key, version.revision()),
          VersionValueCodec.encode(version.value()));
      written++;
    }
  }

  private static RetentionFilter.Verdict evaluate(
      RetentionFilter filter, List<VersionNode> newestFirst) {
    long[] revisions = new long[newestFirst.size()];
    long[] renewed = new long[revisions.length];
    for (int i = 0; i < revisions.length; i++) {
      VersionNode version = newestFirst.get(i);
      revisions[i] = version.revision();
      renewed[i] = version.value() == null ? 0 : version.value().renewedRevision();
    }
    return filter.evaluate(revisions, renewed, false);
  }
}
