package io.varve.mvcc.read;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.model.Entry;
import io.varve.model.HistoryErrors;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.Value;
import io.varve.model.api.StoreException;
import io.varve.model.history.Attribution;
import io.varve.model.history.Change;
import io.varve.model.history.ChangePage;
import io.varve.model.history.HistoryEntry;
import io.varve.model.history.LogPage;
import io.varve.mvcc.expiry.Expiry;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A view of the store at one revision. The versions of that revision stay readable until the
 * snapshot is closed, so every snapshot must be closed. Thread-safe.
 *
 * <p>A snapshot can read the ranges that were not pruned at its revision when the snapshot was
 * opened. A read of any other key throws {@code REVISION_PRUNED}, unless the key has a retained
 * version with exactly the revision of the snapshot.
 *
 * <p>A snapshot shows all stored keys, including expired keys, unless the snapshot has a read time;
 * see {@link #asOf}.
 */
public final class Snapshot implements AutoCloseable {
  private final SnapshotRegistry.Lease lease;
  private final SnapshotManager snapshots;
  private final ExpiryFilter filter;

  /**
   * The time by which this snapshot was opened, or null if it was opened by revision. A snapshot
   * that was opened by time may represent a later revision than its own.
   */
  private final @Nullable Instant time;

  Snapshot(SnapshotRegistry.Lease lease, SnapshotManager snapshots, @Nullable Instant time) {
    this(lease, snapshots, time, ExpiryFilter.NONE);
  }

  private Snapshot(
      SnapshotRegistry.Lease lease,
      SnapshotManager snapshots,
      @Nullable Instant time,
      ExpiryFilter filter) {
    this.time = time;
    this.lease = lease;
    this.snapshots = snapshots;
    this.filter = filter;
  }

  /**
   * Returns this snapshot without the keys that have expired at {@code timeMs}. For {@link
   * Value#NEVER}, the result shows all keys. Closing either snapshot closes both.
   */
  public Snapshot asOf(long timeMs) {
    return new Snapshot(
        lease, snapshots, time, new ExpiryFilter(timeMs, ExpiryFilter.NONE.listener()));
  }

  /**
   * Returns this snapshot with a listener, which receives the expiry of each key that is read or
   * counted, unless there is no read time. Closing either snapshot closes both.
   */
  public Snapshot reportingExpiries(Consumer<Expiry> listener) {
    return new Snapshot(lease, snapshots, time, new ExpiryFilter(filter.timeMs(), listener));
  }

  /** The time at which expiries are evaluated, in ms since 1970, or {@link Value#NEVER}. */
  public long readTimeMs() {
    return filter.timeMs();
  }

  /**
   * When the revision of this snapshot was committed, in ms since 1970. The result may be a later
   * time if the revision is pruned.
   */
  public long commitTimeMs() {
    return read(() -> snapshots.times().timeOf(lease.revision())).toEpochMilli();
  }

  public Revision revision() {
    return new Revision(lease.revision());
  }

  /**
   * Opens a snapshot of the state just before the revision of this snapshot, which must not be 0.
   * The caller must close the result.
   */
  public Snapshot previous() {
    return snapshots.before(lease.revision());
  }

  /** Returns the author and the message of a commit, or null if none is kept. */
  @Nullable Attribution attributionOf(long revision) {
    return read(() -> snapshots.reader().attributionOf(revision));
  }

  /** The keys that can be read, which are the keys that are not pruned at this revision. */
  public KeyRanges exactKeys() {
    return lease.exactKeys();
  }

  /** Throws {@code REVISION_PRUNED} unless all of {@code range} can be read. */
  public void requireExact(KeyRange range) {
    if (!lease.isComplete() && !exactKeys().cover(range)) {
      requireExact(KeyRanges.of(range));
    }
  }

  /** Throws {@code REVISION_PRUNED}, which names the missing keys, unless all keys can be read. */
  public void requireExact(KeyRanges keys) {
    KeyRanges missing = keys.minus(exactKeys());
    if (!missing.isEmpty()) {
      throw asRequested(snapshots.registry().pruned(lease.revision(), missing), missing);
    }
  }

  /** The keys that can be read at every revision from this one on, without the help of holds. */
  KeyRanges completeFrom(long revision) {
    return snapshots.registry().safePoints().exactAt(revision);
  }

  /** Throws {@code REVISION_PRUNED} unless all keys are {@link #completeFrom} the revision. */
  void requireCompleteFrom(long revision, KeyRanges keys) {
    KeyRanges missing = keys.minus(completeFrom(revision));
    if (!missing.isEmpty()) {
      throw snapshots.registry().pruned(revision, missing);
    }
  }

  /**
   * Rewrites the error for a pruned revision in terms of times, if this snapshot was requested by
   * time.
   */
  private StoreException asRequested(StoreException pruned, KeyRanges missing) {
    return time != null && pruned.context().get("oldestRevision") instanceof Long oldest
        ? HistoryErrors.timePruned(
            time, missing, read(() -> snapshots.times().timeOf(oldest)), new Revision(oldest))
        : pruned;
  }

  /**
   * Throws {@code MALFORMED_REQUEST} if this snapshot was opened by a time before the first commit.
   */
  public void requireRevertTarget() {
    if (time != null && lease.revision() == 0) {
      throw HistoryErrors.revertBeforeFirstCommit(time, read(snapshots.times()::first));
    }
  }

  /**
   * Returns this snapshot. If no range can be read, closes this snapshot and throws {@code
   * REVISION_PRUNED}.
   */
  public Snapshot requireAnyExact() {
    try {
      var _ = lease.requireAnyExact();
    } catch (StoreException e) {
      throw asRequested(e, KeyRanges.ALL);
    }
    return this;
  }

  private boolean isExact(Key key) {
    return lease.isComplete() || lease.exactKeys().contains(key);
  }

  /** Reads the version of a pruned key that has exactly this revision, or throws. */
  private @Nullable Entry keptVersion(Key key) {
    List<HistoryEntry> newest = time == null ? history(key, 1) : List.of();
    if (newest.isEmpty() || !newest.getFirst().revision().equals(revision())) {
      requireExact(KeyRange.single(key));
    }
    Value value = newest.getFirst().value();
    return value == null ? null : filter.read(new Entry(key, value, revision()));
  }

  /** The entry of {@code key}, or null if there is none. */
  public @Nullable Entry get(Key key) {
    if (!isExact(key)) {
      return keptVersion(key);
    }
    return filter.read(read(() -> snapshots.reader().get(key, lease.revision())));
  }

  /** Reads like {@link #get}, but the value has only its expiry, and its bytes are not copied. */
  public @Nullable Entry head(Key key) {
    if (!isExact(key)) {
      Entry kept = keptVersion(key);
      return kept == null ? null : new Entry(key, kept.value().expiryOnly(), kept.revision());
    }
    return filter.read(read(() -> snapshots.reader().head(key, lease.revision())));
  }

  /**
   * Returns the value that a commit must write so that only the expiry of {@code key} changes, or
   * null if there is no such key. For a large value, the result is a {@linkplain Value#renewal
   * renewal}, so the commit must conflict with every write of the key after this snapshot.
   */
  public @Nullable Value renew(Key key, long expiresAtMs) {
    return read(() -> snapshots.renew(key, lease.revision(), filter, expiresAtMs));
  }

  /**
   * Returns {@code written} as a read sees it. A renewal that came from {@link #renew} is resolved
   * to its value.
   */
  public Value resolve(Key key, Value written) {
    return read(() -> snapshots.reader().renewals().resolve(key, written));
  }

  /** Opens a check of the versions in a range, which must be closed before this snapshot is. */
  public LatestVersionCheck checkVersions(KeyRange range) {
    return snapshots.reader().checkVersions(range, lease.revision());
  }

  /** The first entries of {@code range}, in the order of {@code options}. */
  public ScanPage scan(KeyRange range, ScanOptions options) {
    requireExact(range);
    return read(() -> snapshots.scan().with(filter).page(range, options, lease.revision()));
  }

  /** Counts the first {@code limit} keys of {@code range}. */
  public KeyCount count(KeyRange range, long limit) {
    requireExact(range);
    return read(() -> snapshots.scan().with(filter).count(range, limit, lease.revision()));
  }

  /** Whether a key of {@code range} is stored, expired or not. */
  public boolean hasKeys(KeyRange range) {
    requireExact(range);
    return read(() -> snapshots.scan().hasKeys(range, lease.revision()));
  }

  /**
   * The next keys of {@code range} that were put or deleted after {@code since}. Throws
   * REVISION_PRUNED, REVISION_LOST and REVISION_IN_FUTURE as a read at {@code since} does.
   *
   * <p>No key that existed at {@code since} is missed, because a tombstone is kept while an older
   * version of its key is readable. A key that was both created and deleted after {@code since} may
   * be missed once it is pruned. A put that has expired is shown as a delete.
   */
  public ChangePage changes(KeyRange range, Revision since, ScanOptions options) {
    ChangePage changes = search(range, since, options, ChangedKeysSearch::page);
    return new ChangePage(changes.changes().stream().map(this::shown).toList(), changes.rest());
  }

  /**
   * Finds the keys of {@link #changes}, but need not read them: any of their values may be null.
   */
  ChangePage changedKeys(KeyRange range, Revision since, ScanOptions options) {
    return search(range, since, options, ChangedKeysSearch::keys);
  }

  private ChangePage search(
      KeyRange range,
      Revision since,
      ScanOptions options,
      Function<ChangedKeysSearch, ChangePage> how) {
    snapshots.requireReached(since);
    requireExact(range);
    var search = new ChangedKeysSearch(snapshots, range, since.value(), options, lease.revision());
    ChangePage changes = read(() -> how.apply(search));
    snapshots.registry().requireReadable(since, range);
    return changes;
  }

  private Change shown(Change change) {
    Value value = change.value();
    return value != null && filter.hides(value)
        ? new Change(change.key(), null, change.revision())
        : change;
  }

  /**
   * Whether a key of {@code range} was put or deleted after {@code since}. Throws as {@link
   * #changes} does.
   */
  public boolean hasChanged(KeyRange range, Revision since) {
    snapshots.requireReached(since);
    requireExact(range);
    boolean changed =
        read(() -> snapshots.scan().hasChanged(range, since.value(), lease.revision()));
    if (!changed) {
      snapshots.registry().requireReadable(since, range);
    }
    return changed;
  }

  /**
   * Returns an empty timeline of {@code range}, for use while this snapshot is open. The timeline
   * stops after the step that reaches {@code maxVersions}.
   */
  public Timeline timeline(KeyRanges range, long maxVersions) {
    return new Timeline(snapshots, range, lease.revision(), maxVersions);
  }

  /**
   * Returns the newest commits below the revision {@code before} that have a stored version of one
   * of these keys, at most {@code limit}. A page ends early at its bounds on bytes and on work, and
   * may then even be empty.
   */
  public LogPage log(KeyRanges keys, long before, int limit) {
    return read(
        () ->
            new CommitSearch(snapshots, keys, Math.min(lease.revision(), before - 1), limit)
                .page());
  }

  /**
   * Returns a page like {@link #log}, without the commits that only extended expiries of these
   * keys.
   */
  public LogPage logWithoutRenewals(KeyRanges keys, long before, int limit) {
    return new RenewalFilter(this, snapshots.registry()).page(keys, before, limit);
  }

  /** Up to {@code limit} versions of {@code key} at or below this revision, newest first. */
  public List<HistoryEntry> history(Key key, int limit) {
    return historyBefore(Revision.MAX_VALUE, key, limit, Long.MAX_VALUE);
  }

  /**
   * Up to {@code limit} versions of {@code key} below {@code before}, newest first; stops once
   * their values hold {@code maxBytes}.
   */
  public List<HistoryEntry> historyBefore(long before, Key key, int limit, long maxBytes) {
    long newest = Math.min(lease.revision(), before - 1);
    return newest < 1
        ? List.of()
        : read(() -> snapshots.reader().history(key, newest, limit, maxBytes));
  }

  /**
   * Marks a snapshot on which no commit depends, so that conflict checks need not reach back to it.
   */
  @CanIgnoreReturnValue
  public Snapshot retentionOnly() {
    lease.retentionOnly();
    return this;
  }

  <T extends @Nullable Object> T read(Supplier<T> reading) {
    try {
      return reading.get();
    } catch (StoreException e) {
      throw snapshots.damage().note(e);
    }
  }

  /** Releases the revision. Idempotent. */
  @Override
  public void close() {
    lease.close();
  }
}
