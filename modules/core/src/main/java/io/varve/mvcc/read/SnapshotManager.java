package io.varve.mvcc.read;

import io.varve.commit.RevisionAllocator;
import io.varve.commit.StoreStateMachine;
import io.varve.commit.Watermarks;
import io.varve.log.Commit;
import io.varve.memtable.MemTables;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.mvcc.cache.ReadCache;
import io.varve.mvcc.schema.VersionTables;
import io.varve.storage.FirstCorruption;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Opens snapshots, and refuses revisions and times that cannot be read. Thread-safe. */
public final class SnapshotManager {
  private final SnapshotRegistry registry;
  private final Watermarks watermarks;
  private final RevisionAllocator revisions;
  private final StoreStateMachine state;
  private final RevisionLookup lookup;
  private final FirstCorruption damage = new FirstCorruption();
  private final VersionReader reader;
  private final VersionScan scan;
  private final RecentDeletes recentDeletes;

  public SnapshotManager(
      VersionTables tables,
      MemTables memTables,
      ReadCache cache,
      SnapshotRegistry registry,
      Watermarks watermarks,
      RevisionAllocator revisions,
      StoreStateMachine state,
      RevisionLookup lookup) {
    this.registry = registry;
    this.watermarks = watermarks;
    this.revisions = revisions;
    this.state = state;
    this.lookup = lookup;
    TombstoneRunCache runs = new TombstoneRunCache(memTables);
    this.scan = new VersionScan(memTables, runs, tables);
    this.recentDeletes =
        new RecentDeletes(runs, scan, registry, watermarks, RecentDeletes.DELETES_PER_SCAN);
    this.reader = new VersionReader(memTables, cache, tables, lookup.times());
  }

  SnapshotRegistry registry() {
    return registry;
  }

  CommitTimes times() {
    return lookup.times();
  }

  VersionReader reader() {
    return reader;
  }

  VersionScan scan() {
    return scan;
  }

  /** The first corruption that a read has met. */
  public FirstCorruption damage() {
    return damage;
  }

  /** Updates the cached runs of deleted keys; see {@link RecentDeletes#written}. */
  public void ordered(Commit commit) {
    recentDeletes.written(commit);
  }

  /** Caches the runs of keys that were deleted lately. To be called when a commit is visible. */
  public void afterVisible() {
    recentDeletes.scanPending();
  }

  /** See {@link VersionReader#isInMemory}. */
  public boolean isInMemory(Key key, boolean needsValue) {
    return reader.isInMemory(key, needsValue);
  }

  /** See {@link VersionReader#prefetch}. */
  public CompletableFuture<?> prefetch(Key key) {
    return reader.prefetch(key);
  }

  /** Renews {@code key} as {@link Snapshot#renew} does, after all ordered commits. */
  public @Nullable Value renewNewest(Key key, long expiresAtMs) {
    return renew(key, Revision.MAX_VALUE, ExpiryFilter.NONE, expiresAtMs);
  }

  private Snapshot reading(SnapshotRegistry.Lease lease) {
    return new Snapshot(lease, this, null);
  }

  /** Implements {@link Snapshot#renew}. */
  @Nullable Value renew(Key key, long snapshot, ExpiryFilter filter, long expiresAtMs) {
    Entry stored = filter.read(reader.stored(key, snapshot));
    if (stored == null) {
      return null;
    }
    boolean isLarge = stored.value().length() > TtlRenewalResolver.MAX_COPIED_BYTES;
    return isLarge
        ? Value.renewal(stored.revision().value(), expiresAtMs)
        : stored.value().expiringAt(expiresAtMs);
  }

  public Snapshot newest() {
    return reading(registerNewest(watermarks::visible));
  }

  public Snapshot ofOrdered() {
    return reading(
        registerNewest(() -> state.isOpen() ? revisions.lastCommitted() : watermarks.visible()));
  }

  private SnapshotRegistry.Lease registerNewest(LongSupplier newest) {
    state.requireNotClosed();
    while (true) {
      SnapshotRegistry.Lease lease = registry.tryRegister(newest.getAsLong(), true);
      if (lease.isComplete()) {
        return lease;
      }
      lease.close(); // prune overtook us between the two steps; the newest revision has moved on
    }
  }

  /** Opens a snapshot even if all ranges are pruned at {@code revision}. */
  public Snapshot at(Revision revision) {
    requireReached(revision);
    return reading(registry.tryRegister(revision.value(), true));
  }

  /**
   * Opens the state before a revision. Revisions that were lost in a crash or discarded by a
   * restore are skipped.
   */
  Snapshot before(long revision) {
    return at(new Revision(revisionBefore(revision)));
  }

  long revisionBefore(long revision) {
    return lookup.before(revision);
  }

  private SnapshotRegistry.Lease registerAt(Revision revision) {
    requireReached(revision);
    return registry.register(revision.value());
  }

  /**
   * Refuses a revision that was lost in a crash, and a revision above the newest visible revision.
   */
  void requireReached(Revision revision) {
    state.requireNotClosed();
    lookup.requireReached(revision);
  }

  /** Opens a snapshot even if all ranges are pruned at {@code time}. */
  public Snapshot at(Instant time) {
    state.requireNotClosed();
    long revision = lookup.at(time);
    // Among thinned times, the revision may be an earlier one than that of the time. The two differ
    // only in ranges whose safe points are above it, and that a hold must then not make readable.
    boolean mayShare = !times().isThinned(time);
    return new Snapshot(registry.tryRegister(revision, mayShare), this, time);
  }

  /**
   * Keeps {@code revision} readable. If {@code revision} is null, keeps the newest visible revision
   * readable.
   */
  public SnapshotRegistry.Lease register(@Nullable Revision revision) {
    return revision == null ? registerNewest(watermarks::visible) : registerAt(revision);
  }
}
