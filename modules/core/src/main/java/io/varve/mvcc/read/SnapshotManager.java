package io.varve.mvcc.read;

import io.varve.commit.RevisionAllocator;
import io.varve.commit.StoreStateMachine;
import io.varve.commit.Watermarks;
import io.varve.log.Commit;
import io.varve.model.Entry;
import io.varve.model.HistoryErrors;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import io.varve.model.history.ClockError;
import io.varve.model.status.LostRevisions;
import io.varve.mvcc.schema.ClockErrorTable;
import io.varve.mvcc.schema.LostRevisionTable;
import io.varve.storage.FirstCorruption;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens snapshots, and refuses the revisions and times that were lost, lie in the future, or got
 * their meaning from a wrong clock. Thread-safe.
 */
public final class SnapshotManager {
  /** How far the clock of a client, or of another node, may be ahead of the clock of this node. */
  private static final Duration MAX_CLOCK_SKEW = Duration.ofSeconds(1);

  private final SnapshotRegistry registry;
  private final Watermarks watermarks;
  private final RevisionAllocator revisions;
  private final StoreStateMachine state;
  private final LostRevisionTable lost;
  private final InstantSource clock;
  private final FirstCorruption damage = new FirstCorruption();
  private final VersionReader reader;
  private final VersionScan scan;
  private final RecentDeletes recentDeletes;
  private volatile List<ClockError> clockErrors;

  public SnapshotManager(
      VersionReader reader,
      SnapshotRegistry registry,
      RevisionAllocator revisions,
      StoreStateMachine state,
      LostRevisionTable lost,
      InstantSource clock) {
    this.reader = reader;
    this.registry = registry;
    this.watermarks = reader.times().watermarks();
    this.revisions = revisions;
    this.state = state;
    this.lost = lost;
    this.clock = clock;
    this.clockErrors = new ClockErrorTable(reader.tables().storage()).list();
    TombstoneRunCache runs = new TombstoneRunCache(reader.memTables());
    this.scan = new VersionScan(reader.memTables(), runs, reader.tables());
    this.recentDeletes =
        new RecentDeletes(runs, scan, registry, watermarks, RecentDeletes.DELETES_PER_SCAN);
  }

  SnapshotRegistry registry() {
    return registry;
  }

  public CommitTimes times() {
    return reader.times();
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

  /** Renews {@code key} as {@link Snapshot#renew} does, after all ordered commits. */
  public @Nullable Value renewNewest(Key key, long expiresAtMs) {
    return renew(key, Revision.MAX_VALUE, ExpiryFilter.NONE, expiresAtMs);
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
    return new Snapshot(registerNewest(watermarks::visible), this, null);
  }

  public Snapshot ofOrdered() {
    LongSupplier newest = () -> state.isOpen() ? revisions.lastCommitted() : watermarks.visible();
    return new Snapshot(registerNewest(newest), this, null);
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
    return new Snapshot(registry.tryRegister(revision.value(), true), this, null);
  }

  /**
   * Opens the state before a revision. Revisions that were lost in a crash or discarded by a
   * restore are skipped.
   */
  Snapshot before(long revision) {
    return at(new Revision(revisionBefore(revision)));
  }

  /** Returns the last revision below {@code revision} that was not lost. */
  long revisionBefore(long revision) {
    long previous = revision - 1;
    for (LostRevisions range : lost.ranges().reversed()) {
      previous = range.contains(previous) ? range.above().value() : previous;
    }
    return previous;
  }

  /**
   * Refuses a revision that was lost in a crash, and a revision above the newest visible revision.
   */
  void requireReached(Revision revision) {
    state.requireNotClosed();
    lost.require(revision);
    long visible = watermarks.visible();
    if (revision.value() > visible) {
      throw StoreErrors.revisionInFuture(revision.value(), new Revision(visible));
    }
  }

  /**
   * Refuses a time that is later than both the clock and the newest commit. The newest commit may
   * be ahead of the clock.
   */
  private void requireReached(Instant time) {
    Instant earliest = time.minus(MAX_CLOCK_SKEW);
    Instant now = clock.instant();
    long visible = watermarks.visible();
    if (earliest.isAfter(now) && (visible == 0 || earliest.isAfter(times().timeOf(visible)))) {
      throw StoreErrors.timeInFuture(time, now, new Revision(visible));
    }
  }

  /** Opens a snapshot even if all ranges are pruned at {@code time}. */
  public Snapshot at(Instant time) {
    state.requireNotClosed();
    long revision = times().lastRevisionAt(time.toEpochMilli());
    lost.require(time, revision, times()::timeOf);
    requireReached(time);
    for (ClockError error : clockErrors) {
      if (error.contains(time.toEpochMilli())) {
        throw HistoryErrors.wrongClock(
            time, Instant.ofEpochMilli(error.sinceMs()), Instant.ofEpochMilli(error.untilMs()));
      }
    }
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
    if (revision == null) {
      return registerNewest(watermarks::visible);
    }
    requireReached(revision);
    return registry.register(revision.value());
  }

  /**
   * Records a {@link ClockError} if the newest commit is further ahead of the clock than {@code
   * tolerance}. Called once, when a store that may write has been recovered.
   */
  public void checkClock(long lastCommitTimeMs, Duration tolerance) {
    long nowMs = clock.millis();
    long agreed =
        lastCommitTimeMs - nowMs > tolerance.toMillis() ? times().lastRevisionAt(nowMs) : 0;
    // A clock that is behind all commits, such as one at 1970, would put all history in doubt.
    if (agreed > 0) {
      var table = new ClockErrorTable(reader.tables().storage());
      table.add(new ClockError(times().timeOf(agreed).toEpochMilli(), lastCommitTimeMs));
      clockErrors = table.list();
    }
  }

  /** The periods whose times cannot be turned into revisions. */
  public List<ClockError> clockErrors() {
    return clockErrors;
  }
}
