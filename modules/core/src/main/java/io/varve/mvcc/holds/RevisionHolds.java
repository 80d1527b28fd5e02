package io.varve.mvcc.holds;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.clock.ClockGap;
import io.varve.commit.CommitTicket;
import io.varve.commit.MetadataChange;
import io.varve.commit.MetadataLog;
import io.varve.commit.StoreStateMachine;
import io.varve.log.LogRecord;
import io.varve.log.codec.RetentionCodec;
import io.varve.model.Invariant;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.capacity.TableUsage;
import io.varve.model.history.Hold;
import io.varve.model.history.SafePoints;
import io.varve.mvcc.read.SnapshotRegistry;
import io.varve.mvcc.table.Recovery;
import io.varve.mvcc.table.Table;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps revisions readable, across restarts, until their holds are released or expire. It also
 * stores the {@link Tags}, which the methods for holds leave out. Thread-safe. Each change is a
 * record of the log, see {@link MetadataLog}; a flush writes the rows of {@link HoldTable}.
 */
public final class RevisionHolds implements Table {
  /*
   * A start trusts every hold that it finds, in a row or in the log: most held revisions lie below
   * the safe point, where nothing else shows whether their versions are still there. So while a row
   * or the log may have a hold, a lease keeps prune and flush from dropping the versions that the
   * hold needs. The lease is taken before the hold is logged, and closed once its release is on
   * stable storage. Where the outcome of logging the hold or its release is unknown, the lease
   * stays.
   *
   * An expired hold is released by a record too, and not by the clock alone: the clock may be set
   * back between two starts, and the log would bring the hold back without its versions.
   */
  private static final Comparator<Hold> OLDEST_FIRST =
      Comparator.comparing(Hold::revision).thenComparing(Hold::createdAt).thenComparing(Hold::id);

  private static final long LONGEST_RETRY_MS = 3_600_000;

  private final MetadataLog metadataLog;
  private final SnapshotRegistry snapshots;
  private final Function<@Nullable Revision, SnapshotRegistry.Lease> register;

  /** Returns the safe points up to which other stores of the cluster may have pruned. */
  private final Supplier<SafePoints> clusterSafePoints;

  private final StoreStateMachine storeState;
  private final InstantSource clock;
  private final HoldLimits limits;

  /**
   * The holds by id. Written under the monitor, whose owner waits for nothing but the log, and read
   * without it.
   */
  private final Map<String, Entry> entries = new ConcurrentHashMap<>();

  private record Entry(Hold hold, SnapshotRegistry.Lease lease) {}

  /** Registers the flushed holds, so it must be called before anything is flushed or pruned. */
  public RevisionHolds(
      HoldTable flushed,
      MetadataLog state,
      SnapshotRegistry snapshots,
      Function<@Nullable Revision, SnapshotRegistry.Lease> register,
      Supplier<SafePoints> clusterSafePoints,
      StoreStateMachine gate,
      InstantSource clock,
      HoldLimits limits) {
    this.metadataLog = state;
    this.snapshots = snapshots;
    this.register = register;
    this.clusterSafePoints = clusterSafePoints;
    this.storeState = gate;
    this.clock = clock;
    this.limits = limits;
    flushed.list().forEach(hold -> entries.put(hold.id(), entryOf(hold)));
  }

  /**
   * Applies a record that this store has not ordered itself, and may have applied before. Must not
   * be called under the commit lock.
   */
  public synchronized void replay(LogRecord.HoldChange change) {
    if (change.hold() != null) {
      keep(change.hold());
    } else if (entries.containsKey(change.id())) {
      forget(entries.get(change.id()));
    }
  }

  @GuardedBy("this")
  private void keep(Hold hold) {
    Entry before = entries.put(hold.id(), entryOf(hold));
    if (before != null) {
      before.lease.close();
    }
  }

  private Entry entryOf(Hold hold) {
    return new Entry(
        hold, snapshots.resume(hold.revision().value(), hold.exactKeys(), hold.isTag()));
  }

  /** Adds or replaces holds, durably. The caller keeps their keys readable until this returns. */
  public synchronized void replace(List<Hold> changed) {
    for (Hold hold : changed) {
      CommitTicket change = order(hold.id(), hold);
      Entry before = entries.get(hold.id());
      put(entryOf(hold), change);
      if (before != null) {
        before.lease.close();
      }
    }
  }

  /** Ends a hold or a tag, durably. */
  void remove(Hold hold) {
    storeState.requireWritable();
    synchronized (this) {
      end(List.of(Objects.requireNonNull(entries.get(hold.id()))));
    }
  }

  /**
   * Returns a record of another store as this store must log it. A tag of a past revision keeps
   * only the keys that this store has not pruned.
   *
   * @param guards receives a lease to close once the record is applied
   */
  public LogRecord localize(LogRecord logged, Consumer<SnapshotRegistry.Lease> guards) {
    if (!(logged instanceof LogRecord.HoldChange change)
        || change.hold() == null
        || !change.hold().isTag()) {
      return logged;
    }
    Hold tag = change.hold();
    SnapshotRegistry.Lease guard = snapshots.tryRegister(tag.revision().value(), true);
    guards.accept(guard);
    return new LogRecord.HoldChange(
        change.revision(),
        change.previous(),
        change.timeMs(),
        change.id(),
        tag.without(tag.exactKeys().minus(guard.exactKeys())));
  }

  /** Returns all holds and tags, expired or not, the oldest revision first. */
  public List<Hold> all() {
    storeState.requireNotClosed();
    return entries.values().stream().map(Entry::hold).sorted(OLDEST_FIRST).toList();
  }

  private Stream<Entry> withoutTags() {
    return entries.values().stream().filter(entry -> !entry.hold.isTag());
  }

  @GuardedBy("this")
  private void forget(Entry ended) {
    entries.remove(ended.hold.id());
    ended.lease.close();
  }

  /**
   * Ends the holds that cannot be kept at startup: expired holds, and holds of revisions that were
   * lost. After damage, it also ends the holds below a safe point, whose release may be among the
   * missing records. Such a tag stays for the keys that were not pruned. In a cluster, the log of
   * the leader decides instead.
   */
  @Override
  public void recover(Recovery recovery) {
    if (!recovery.isReplica()) {
      releaseInvalid(
          recovery.recovered(), recovery.isDamaged() ? snapshots.safePoints() : SafePoints.NONE);
    }
  }

  private void releaseInvalid(long recovered, SafePoints doubtful) {
    long exactFrom = doubtful.highest(KeyRange.ALL);
    synchronized (this) {
      Instant now = clock.instant();
      List<Entry> ended =
          entries.values().stream()
              .filter(
                  entry ->
                      isOver(entry, now)
                          || entry.lease.revision() > recovered
                          || (!entry.hold.isTag() && entry.lease.revision() < exactFrom))
              .toList();
      if (storeState.isOpen()) {
        end(ended);
      } else {
        ended.forEach(this::forget);
      }
      narrow(doubtful);
    }
  }

  @GuardedBy("this")
  private void narrow(SafePoints doubtful) {
    for (Hold hold : all()) {
      Hold certain = hold.without(doubtful.prunedAt(hold.revision().value()));
      if (certain.equals(hold)) {
        continue;
      }
      if (storeState.isOpen()) {
        replace(List.of(certain));
      } else {
        keep(certain);
      }
    }
  }

  /**
   * Keeps a revision readable for {@code ttl}, across restarts. If {@code revision} is null, the
   * newest visible revision is held. Throws as a read at that revision does, MALFORMED_REQUEST for
   * a ttl that is too long or not positive, TOO_MANY_REQUESTS at the limit of holds, and the error
   * of any write if the store is read-only.
   *
   * @param id 16 hexadecimal digits. If a hold in force has this id, that hold is returned
   *     unchanged
   */
  public Hold add(String id, @Nullable Revision revision, Duration ttl, @Nullable String label) {
    storeState.requireWritable();
    requireTtl(ttl);
    synchronized (this) {
      Instant now = now();
      Entry earlier = entries.get(id);
      if (earlier != null) {
        Invariant.check(!earlier.hold.isTag(), "hold ids must be unique");
        if (!isOver(earlier, now)) {
          return earlier.hold;
        }
        end(List.of(earlier));
      }
      requireCapacity();
      SnapshotRegistry.Lease lease = register.apply(revision);
      KeyRanges keys = keysToHold(lease);
      lease.retentionOnly();
      Hold hold = new Hold(id, new Revision(lease.revision()), keys, label, now, now.plus(ttl));
      CommitTicket made;
      try {
        made = order(id, hold);
      } catch (RuntimeException | Error e) {
        lease.close();
        throw e;
      }
      put(new Entry(hold, lease), made);
      return hold;
    }
  }

  /**
   * Returns the keys of a lease that all stores of the cluster can read. Throws REVISION_PRUNED if
   * there are none.
   */
  private KeyRanges keysToHold(SnapshotRegistry.Lease lease) {
    KeyRanges everywhere =
        withoutTags()
            .filter(held -> held.lease.revision() == lease.revision())
            .map(held -> held.hold.exactKeys())
            .reduce(clusterSafePoints.get().exactAt(lease.revision()), KeyRanges::union);
    KeyRanges keys = lease.exactKeys().intersection(everywhere);
    if (keys.isEmpty()) {
      lease.close();
      long oldest = clusterSafePoints.get().raise(snapshots.safePoints()).lowest(KeyRange.ALL);
      throw StoreErrors.revisionPruned(new Revision(lease.revision()), new Revision(oldest));
    }
    return keys;
  }

  /**
   * Runs {@code work} while no hold changes. Cutoffs are logged through this method, because a hold
   * that is created after a cutoff cannot keep a revision below that cutoff.
   */
  public synchronized void betweenChanges(Runnable work) {
    work.run();
  }

  private CommitTicket order(String id, @Nullable Hold hold) {
    return metadataLog.order(
        MetadataChange.withExtraBytes(
            hold == null ? 0 : RetentionCodec.encodeKeysAndTag(hold).length,
            (revision, previous, timeMs) ->
                new LogRecord.HoldChange(revision, previous, timeMs, id, hold)));
  }

  /** Adds or replaces a hold once its record is durable, or the outcome is unknown. */
  @GuardedBy("this")
  private void put(Entry changed, CommitTicket change) {
    try {
      metadataLog.awaitDurable(change);
    } finally {
      entries.put(changed.hold.id(), changed);
    }
  }

  private void requireTtl(Duration ttl) {
    if (ttl.compareTo(limits.maxTtl()) > 0 || ttl.toMillis() < 1) {
      throw StoreErrors.malformed(
          "ttl", "The ttl must be above 0 and at most " + limits.maxTtl() + ".");
    }
  }

  private void requireCapacity() {
    if (count() >= limits.maxCount()) {
      long nowMs = clock.millis();
      long firstEndMs =
          entries.values().stream()
              .mapToLong(entry -> entry.hold.expiresAt().toEpochMilli())
              .min()
              .orElse(nowMs);
      throw HoldErrors.tooManyHolds(
          limits.maxCount(), Math.clamp(firstEndMs - nowMs, 1, LONGEST_RETRY_MS));
    }
  }

  private boolean isOver(Entry entry, Instant now) {
    return !entry.hold.expiresAt().isAfter(now)
        && ClockGap.of(clock).isDue(entry.hold.expiresAt().toEpochMilli(), now.toEpochMilli());
  }

  /** The current time, rounded down to milliseconds as in a row. */
  private Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.MILLIS);
  }

  /** Returns the holds in force, ordered by revision, oldest first. */
  public List<Hold> list() {
    storeState.requireNotClosed();
    Instant now = clock.instant();
    return withoutTags()
        .filter(entry -> !isOver(entry, now))
        .map(Entry::hold)
        .sorted(OLDEST_FIRST)
        .toList();
  }

  /** Returns the hold in force with this id. Throws {@code HOLD_NOT_FOUND}. */
  public Hold find(String id) {
    storeState.requireNotClosed();
    return entry(id).hold;
  }

  private Entry entry(String id) {
    Entry entry = entries.get(id);
    if (entry == null || entry.hold.isTag() || isOver(entry, clock.instant())) {
      throw HoldErrors.holdNotFound();
    }
    return entry;
  }

  /** Extends a hold to {@code ttl} from now. Throws HOLD_NOT_FOUND and MALFORMED_REQUEST. */
  public Hold renew(String id, Duration ttl) {
    storeState.requireWritable();
    requireTtl(ttl);
    synchronized (this) {
      Entry entry = entry(id);
      Hold old = entry.hold;
      Hold renewed =
          new Hold(
              id, old.revision(), old.exactKeys(), old.label(), old.createdAt(), now().plus(ttl));
      put(new Entry(renewed, entry.lease), order(id, renewed));
      return renewed;
    }
  }

  /** Releases a hold. Throws {@code HOLD_NOT_FOUND}. */
  public void release(String id) {
    storeState.requireWritable();
    synchronized (this) {
      end(List.of(entry(id)));
    }
  }

  /** Releases expired holds and returns how many. Does nothing while the store takes no writes. */
  public int expireOverdue() {
    if (!storeState.isOpen()) {
      return 0;
    }
    synchronized (this) {
      Instant now = clock.instant();
      List<Entry> over = entries.values().stream().filter(entry -> isOver(entry, now)).toList();
      end(over);
      return over.size();
    }
  }

  @GuardedBy("this")
  private void end(List<Entry> ended) {
    List<CommitTicket> releases =
        ended.stream().map(entry -> order(entry.hold.id(), null)).toList();
    releases.forEach(metadataLog::awaitDurable);
    ended.forEach(this::forget);
  }

  /** The lowest held revision at or above {@code from}; {@link Long#MAX_VALUE} if there is none. */
  public long lowestFrom(long from) {
    return withoutTags()
        .mapToLong(entry -> entry.lease.revision())
        .filter(revision -> revision >= from)
        .reduce(Long.MAX_VALUE, Math::min);
  }

  /** Returns the number of holds, with its limit. */
  public TableUsage usage() {
    return new TableUsage("holds", count(), limits.maxCount(), null);
  }

  /** The number of holds that are not released yet, including expired holds. */
  public int count() {
    return (int) withoutTags().count();
  }
}
