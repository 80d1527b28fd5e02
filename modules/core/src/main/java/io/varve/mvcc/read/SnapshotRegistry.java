package io.varve.mvcc.read;

import io.varve.model.HistoryErrors;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import io.varve.model.api.StoreException;
import io.varve.model.history.SafePoints;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The revisions in use by readers, which prune, flush and conflict checks must respect. */
public final class SnapshotRegistry {
  /*
   * A reader registers its revision and then reads the safe point. A flush or prune that drops versions
   * publishes the raised safe point and then reads the registry. Whichever comes second sees the other:
   * either the reader is refused, or its revision is respected. The safe point is volatile and the set
   * concurrent, so the four steps have one order.
   *
   * A lease reads the ranges whose safe points allowed its revision when it was registered. The
   * lease can also read the ranges of another confirmed lease of that revision, or of an earlier
   * revision with the same keys, because their versions were retained for that other lease. Only
   * confirmed leases count: two leases that were both about to be refused must not vouch for each
   * other. The monitor keeps held() from missing both a lease that ends and the lease that it has
   * just vouched for.
   */

  private final Set<Lease> leases = ConcurrentHashMap.newKeySet();
  private final SameKeys sameKeys;
  private volatile Published published = new Published(SafePoints.NONE, 0);

  /**
   * When {@link #oldestReaderAgeNanos} was last called. A new lease uses this time as an
   * approximation of its start.
   */
  private volatile long lastLookNanos = System.nanoTime();

  private record Published(SafePoints safePoints, long highest) {}

  /** Compares the states at two revisions. */
  public interface SameKeys {
    /** Whether it is known that no key has changed from {@code earlier} to {@code later}. */
    boolean at(long earlier, long later);
  }

  public SnapshotRegistry(SameKeys sameKeys) {
    this.sameKeys = sameKeys;
  }

  /** One reader's hold on a revision. Thread-safe; releasing twice is harmless. */
  public final class Lease implements AutoCloseable {
    private final long revision;
    private final boolean isTag;
    private final long sinceNanos = lastLookNanos;

    /** Null until the lease is confirmed. */
    private volatile @Nullable KeyRanges exactKeys;

    private volatile boolean retentionOnly;

    private Lease(long revision, boolean isTag) {
      this.revision = revision;
      this.isTag = isTag;
    }

    public long revision() {
      return revision;
    }

    /** The keys that can be read at the revision for as long as the lease lasts. */
    public KeyRanges exactKeys() {
      return Objects.requireNonNullElse(exactKeys, KeyRanges.ALL);
    }

    /** Whether all keys can be read. */
    boolean isComplete() {
      return exactKeys().equals(KeyRanges.ALL);
    }

    /** Returns this lease. Throws {@code REVISION_PRUNED} if no key can be read. */
    Lease requireAnyExact() {
      if (exactKeys().isEmpty()) {
        throw StoreErrors.revisionPruned(
            new Revision(revision), new Revision(safePoints().lowest(KeyRange.ALL)));
      }
      return this;
    }

    /**
     * Marks a lease whose holder only retains versions, and never commits a transaction based on
     * its reads.
     */
    public void retentionOnly() {
      retentionOnly = true;
    }

    @Override
    public void close() {
      leases.remove(this);
    }
  }

  /**
   * Registers a reader at {@code revision}; throws {@code REVISION_PRUNED} if no key can be read at
   * that revision.
   */
  Lease register(long revision) {
    return tryRegister(revision, true).requireAnyExact();
  }

  /**
   * Registers a reader at {@code revision}. If no key can be read at that revision, the returned
   * lease is already closed.
   *
   * @param mayShare whether the reader may also read versions that other leases have retained
   */
  public Lease tryRegister(long revision, boolean mayShare) {
    Lease lease = new Lease(revision, false);
    leases.add(lease);
    KeyRanges exact = KeyRanges.NONE;
    try {
      exact = exactAt(revision, mayShare);
      lease.exactKeys = exact;
      return lease;
    } finally {
      if (exact.isEmpty()) {
        lease.close();
      }
    }
  }

  /**
   * Throws {@code REVISION_PRUNED} unless a new reader could read {@code range} at {@code
   * revision}. A range that passes this check has been readable without interruption, so a check
   * after a read covers the whole read.
   */
  void requireReadable(Revision revision, KeyRange range) {
    KeyRanges exact = exactAt(revision.value(), true);
    if (!exact.cover(range)) {
      throw pruned(revision.value(), KeyRanges.of(range).minus(exact));
    }
  }

  /** Returns the error for a read of keys that are missing at a revision. */
  StoreException pruned(long revision, KeyRanges missing) {
    return HistoryErrors.pruned(new Revision(revision), missing, oldestOf(missing));
  }

  /** Returns the oldest revision at which all of these keys can be read without a hold. */
  Revision oldestOf(KeyRanges keys) {
    return new Revision(keys.ranges().stream().mapToLong(safePoints()::highest).max().orElse(0));
  }

  /**
   * Registers a revision again, regardless of the safe points. The revision must have been
   * registered for these keys during every period in which versions could be pruned. The returned
   * lease only retains versions, and must not be used for a commit.
   */
  public synchronized Lease resume(long revision, KeyRanges exactKeys, boolean isTag) {
    Lease lease = new Lease(revision, isTag);
    lease.retentionOnly = true;
    lease.exactKeys = exactKeys;
    leases.add(lease);
    return lease;
  }

  private KeyRanges exactAt(long revision, boolean mayShare) {
    Published now = published;
    if (revision >= now.highest || revision == 0) {
      return KeyRanges.ALL;
    }
    KeyRanges exact = now.safePoints.exactAt(revision);
    if (!mayShare) {
      return exact;
    }
    HeldRevisions confirmed = confirmedUpTo(revision);
    long nearest =
        confirmed.all().stream()
            .filter(held -> !held.isTag())
            .mapToLong(HeldRevisions.Held::revision)
            .max()
            .orElse(revision);
    exact = exact.union(confirmed.keysAt(revision));
    return nearest < revision && sameKeys.at(nearest, revision)
        ? exact.union(confirmed.keysAt(nearest))
        : exact;
  }

  private synchronized HeldRevisions confirmedUpTo(long revision) {
    List<HeldRevisions.Held> confirmed = new ArrayList<>();
    for (Lease lease : leases) {
      KeyRanges keys = lease.exactKeys;
      if (keys != null && !keys.isEmpty() && lease.revision <= revision) {
        confirmed.add(new HeldRevisions.Held(lease.revision, keys, lease.isTag));
      }
    }
    return new HeldRevisions(confirmed);
  }

  public SafePoints safePoints() {
    return published.safePoints;
  }

  /** The smallest revision at which every key can be read. */
  public long highestSafePoint() {
    return published.highest;
  }

  /**
   * Publishes safe points where they are higher, and returns the revisions that are in use
   * afterward.
   */
  public synchronized HeldRevisions raise(SafePoints others) {
    SafePoints raised = safePoints().raise(others);
    published = new Published(raised, raised.highest(KeyRange.ALL));
    return held();
  }

  /** Every registered revision. */
  public synchronized HeldRevisions held() {
    return new HeldRevisions(
        leases.stream()
            .map(lease -> new HeldRevisions.Held(lease.revision, lease.exactKeys(), lease.isTag))
            .toList());
  }

  /** The smallest registered revision apart from tags, or {@code otherwise} if there is none. */
  public long oldest(long otherwise) {
    return leases.stream()
        .filter(lease -> !lease.isTag)
        .mapToLong(Lease::revision)
        .reduce(otherwise, Math::min);
  }

  /**
   * The smallest revision of a reader that may still commit; {@link Long#MAX_VALUE} if there is
   * none.
   */
  public long oldestReader() {
    return leases.stream()
        .filter(lease -> !lease.retentionOnly)
        .mapToLong(Lease::revision)
        .reduce(Long.MAX_VALUE, Math::min);
  }

  /**
   * Returns the age of the oldest reader, or 0 if there is no reader. Leases that only retain
   * versions are ignored. The age counts from the last call of this method before the reader
   * registered, because reading the clock for each reader would cost more than the precision is
   * worth.
   */
  public long oldestReaderAgeNanos() {
    long now = System.nanoTime();
    lastLookNanos = now;
    long oldest = 0;
    for (Lease lease : leases) {
      if (!lease.retentionOnly) {
        oldest = Math.max(oldest, now - lease.sinceNanos);
      }
    }
    return oldest;
  }

  /** The number of leases apart from tags. */
  public int size() {
    return (int) leases.stream().filter(lease -> !lease.isTag).count();
  }
}
