package io.varve.mvcc.read;

import io.varve.model.Entry;
import io.varve.model.HistoryErrors;
import io.varve.model.Key;
import io.varve.model.KeyCount;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.StoreException;
import io.varve.model.Value;
import io.varve.model.history.Change;
import io.varve.model.history.ChangePage;
import io.varve.model.history.HistoryEntry;
import io.varve.mvcc.schema.Expiry;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A view of the store at one revision. Its versions stay readable until it is closed, so it must be
 * closed. Thread-safe.
 *
 * <p>It reads the ranges that were not pruned at its revision when it was opened. A read of other
 * keys throws {@code REVISION_PRUNED}, except that of a kept version with exactly this revision.
 *
 * <p>It shows what is stored, expired or not, unless it has a read time: see {@link #asOf}.
 */
public final class Snapshot implements AutoCloseable {
  private final SnapshotRegistry.Lease lease;
  private final SnapshotManager snapshots;
  private final ExpiryFilter filter;

  /** Null unless it was opened by time; it may then stand for a later revision than its own. */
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
   * Returns this snapshot without the keys that have expired at {@code timeMs}; with all keys for
   * {@link Value#NEVER}. Closing either snapshot closes both.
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

  /** When its revision was committed, in ms since 1970; maybe later if it is pruned. */
  public long commitTimeMs() {
    return read(() -> snapshots.times().timeOf(lease.revision())).toEpochMilli();
  }

  public Revision revision() {
    return new Revision(lease.revision());
  }

  /**
   * Opens the state before the record of this revision, which the caller must close. The revision
   * must not be 0.
   */
  public Snapshot previous() {
    return snapshots.before(lease.revision());
  }

  /** The keys that can be read: those that are not pruned at this revision. */
  public KeyRanges exactKeys() {
    return lease.exactKeys();
  }

  /** Throws {@code REVISION_PRUNED} unless all of {@code range} can be read. */
  public void requireExact(KeyRange range) {
    try {
      lease.requireExact(range);
    } catch (StoreException e) {
      throw asRequested(e);
    }
  }

  /** Words the refusal of a pruned revision by time, if a time was asked for. */
  private StoreException asRequested(StoreException pruned) {
    return time != null && pruned.context().get("oldestRevision") instanceof Long oldest
        ? HistoryErrors.timePruned(
            time, read(() -> snapshots.times().timeOf(oldest)), new Revision(oldest))
        : pruned;
  }

  /** Throws {@code MALFORMED_REQUEST} if it was opened by a time before the first commit. */
  public void requireRevertTarget() {
    if (time != null && lease.revision() == 0) {
      throw HistoryErrors.revertBeforeFirstCommit(time, read(snapshots.times()::first));
    }
  }

  /**
   * Returns this snapshot. Throws {@code REVISION_PRUNED}, and is closed, if no range can be read.
   */
  public Snapshot requireAnyExact() {
    try {
      var _ = lease.requireAnyExact();
    } catch (StoreException e) {
      throw asRequested(e);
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
   * Returns what a commit must write so that only the expiry of {@code key} changes, or null if
   * there is no such key. For a large value that is a {@linkplain Value#renewal renewal}, so the
   * commit must conflict with every write of the key after this snapshot.
   */
  public @Nullable Value renew(Key key, long expiresAtMs) {
    return read(() -> snapshots.renew(key, lease.revision(), filter, expiresAtMs));
  }

  /** Returns {@code written} as a read sees it: resolved, if it came from {@link #renew}. */
  public Value resolve(Key key, Value written) {
    return read(() -> snapshots.reader().renewals().resolve(key, written));
  }

  /** Opens a check of versions, which must be closed before this snapshot is. */
  public LatestVersionCheck checkVersions() {
    return snapshots.reader().checkVersions(lease.revision());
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
   * <p>A tombstone stays while a version under it is readable, so no key that existed at {@code
   * since} is missed. A key that was both created and deleted later may be, once it is pruned. A
   * put that has expired is shown as a delete.
   */
  public ChangePage changes(KeyRange range, Revision since, ScanOptions options) {
    snapshots.requireReached(since);
    requireExact(range);
    ChangePage changes =
        read(
            () ->
                snapshots
                    .recent()
                    .page(snapshots.scan(), range, since.value(), options, lease.revision()));
    snapshots.registry().requireReadable(since, range);
    return new ChangePage(changes.changes().stream().map(this::shown).toList(), changes.rest());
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
   * Returns an empty timeline of {@code range}, for use while this snapshot is open. It stops after
   * the step that reaches {@code maxVersions}.
   */
  public Timeline timeline(KeyRange range, long maxVersions) {
    return new Timeline(snapshots, range, lease.revision(), maxVersions);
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
  void retentionOnly() {
    lease.retentionOnly();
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
