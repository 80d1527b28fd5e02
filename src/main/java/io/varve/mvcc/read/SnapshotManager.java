package io.varve.mvcc.read;

import io.varve.commit.RevisionAllocator;
import io.varve.commit.StoreStateMachine;
import io.varve.commit.Watermarks;
import io.varve.log.Commit;
import io.varve.log.CommitLog;
import io.varve.memtable.MemTables;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.storage.FirstCorruption;
import io.varve.storage.StorageService;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Opens snapshots, and refuses revisions and times that cannot be read. Thread-safe. */
public final class SnapshotManager {
  /** How far the clock of a client, or of another node, may be ahead of this one. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(1);

  private final SnapshotRegistry registry;
  private final Watermarks watermarks;
  private final RevisionAllocator revisions;
  private final StoreStateMachine state;
  private final LostRevisionTable lost;
  private final CommitTimes times;
  private final StoreFormat format;
  private final FirstCorruption damage;
  private final InstantSource clock;
  private final VersionReader reader;
  private final VersionScan scan;
  private final LogChangeScan recent;
  private final RecentDeletes recentDeletes;

  public SnapshotManager(
      StorageService storage,
      CommitLog log,
      MemTables memTables,
      ReadCache cache,
      SnapshotRegistry registry,
      Watermarks watermarks,
      RevisionAllocator revisions,
      StoreStateMachine state,
      LostRevisionTable lost,
      CommitTimes times,
      StoreFormat format,
      FirstCorruption damage,
      InstantSource clock) {
    this.registry = registry;
    this.watermarks = watermarks;
    this.revisions = revisions;
    this.state = state;
    this.lost = lost;
    this.times = times;
    this.format = format;
    this.damage = damage;
    this.clock = clock;
    TombstoneRunCache runs = new TombstoneRunCache(memTables);
    this.scan = new VersionScan(memTables, runs, storage);
    this.recentDeletes =
        new RecentDeletes(runs, scan, registry, watermarks, RecentDeletes.DELETES_PER_SCAN);
    this.reader = new VersionReader(memTables, cache, storage, times);
    this.recent = new LogChangeScan(log, reader);
  }

  SnapshotRegistry registry() {
    return registry;
  }

  CommitTimes times() {
    return times;
  }

  VersionReader reader() {
    return reader;
  }

  VersionScan scan() {
    return scan;
  }

  LogChangeScan recent() {
    return recent;
  }

  FirstCorruption damage() {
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
    return isLarge && format.allowsRenewals()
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

  private SnapshotRegistry.Lease registerAt(Revision revision) {
    requireReached(revision);
    return registry.register(revision.value());
  }

  /** Refuses a revision that a crash took back, and one above the newest visible one. */
  void requireReached(Revision revision) {
    state.requireNotClosed();
    lost.require(revision);
    long visible = watermarks.visible();
    if (revision.value() > visible) {
      throw StoreErrors.revisionInFuture(revision.value(), new Revision(visible));
    }
  }

  /** Opens a snapshot even if all ranges are pruned at {@code time}. */
  public Snapshot at(Instant time) {
    state.requireNotClosed();
    long revision = times.lastRevisionAt(time.toEpochMilli());
    lost.require(time, revision, times::timeOf);
    requireReached(time);
    // Among thinned times, the revision may be an earlier one than that of the time. The two differ
    // only in ranges whose safe points are above it, and that a hold must then not make readable.
    boolean mayShare = !times.isThinned(time);
    return new Snapshot(registry.tryRegister(revision, mayShare), this, time);
  }

  /** Refuses a time after both the clock and the newest commit, which may be ahead of the clock. */
  private void requireReached(Instant time) {
    Instant earliest = time.minus(MAX_CLOCK_SKEW);
    Instant now = clock.instant();
    long visible = watermarks.visible();
    if (earliest.isAfter(now) && (visible == 0 || earliest.isAfter(times.timeOf(visible)))) {
      throw StoreErrors.timeInFuture(time, now, new Revision(visible));
    }
  }

  /** Keeps {@code revision} readable, or the newest visible one if it is null. */
  public SnapshotRegistry.Lease register(@Nullable Revision revision) {
    return revision == null ? registerNewest(watermarks::visible) : registerAt(revision);
  }
}
