package io.varve.mvcc.read;

import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The revisions in use by readers, which prune, flush and conflict checks must respect. */
public final class SnapshotRegistry {
  /*
   * A reader registers its revision and then reads the safe point. A flush or prune that drops versions
   * publishes the raised safe point and then reads the registry. Whichever comes second sees the other:
   * either the reader is refused, or its revision is respected. The safe point is volatile and the set
   * concurrent, so the four steps have one order.
   *
   * Below the safe point a revision can still be read if another confirmed reader holds that
   * revision, or an earlier one with the same keys, since its versions were retained for that one. Only
   * confirmed readers count: two that were both about to be refused must not vouch for each other.
   */
  private final Set<Lease> leases = ConcurrentHashMap.newKeySet();
  private final SameKeys sameKeys;
  private volatile long safePoint;

  /**
   * When {@link #oldestReaderAgeNanos} was last called: near enough as the start of a later lease.
   */
  private volatile long lastLookNanos = System.nanoTime();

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
    private final long sinceNanos = lastLookNanos;
    private volatile boolean confirmed;
    private volatile boolean retentionOnly;

    private Lease(long revision) {
      this.revision = revision;
    }

    public long revision() {
      return revision;
    }

    /** Marks a lease whose holder only retains versions, and never commits on what it read. */
    public void retentionOnly() {
      retentionOnly = true;
    }

    @Override
    public void close() {
      leases.remove(this);
    }
  }

  /**
   * Registers a reader at {@code revision}; throws {@code REVISION_PRUNED} below the safe point.
   * Revision 0 is the empty store and always exact.
   */
  Lease register(long revision) {
    Lease lease = new Lease(revision);
    leases.add(lease);
    try {
      requireReadable(new Revision(revision));
    } catch (RuntimeException | Error e) {
      lease.close();
      throw e;
    }
    lease.confirmed = true;
    return lease;
  }

  /**
   * Throws as {@link #register} does. A revision that passes has been readable ever since its
   * commit, so a check after a read covers the whole read.
   */
  void requireReadable(Revision revision) {
    long now = safePoint;
    if (isPruned(revision.value(), now)) {
      throw StoreErrors.revisionPruned(revision, new Revision(now));
    }
  }

  /**
   * Registers a revision again, whatever the safe point is. It must have been registered whenever
   * versions could be dropped. The lease only retains versions.
   */
  public Lease resume(long revision) {
    Lease lease = new Lease(revision);
    lease.retentionOnly = true;
    lease.confirmed = true;
    leases.add(lease);
    return lease;
  }

  private boolean isPruned(long revision, long safePointNow) {
    return revision < safePointNow && revision != 0 && !isHeld(revision);
  }

  private boolean isHeld(long revision) {
    long nearest = -1;
    for (Lease lease : leases) {
      if (lease.revision <= revision && lease.confirmed) {
        nearest = Math.max(nearest, lease.revision);
      }
    }
    return nearest == revision || (nearest >= 0 && sameKeys.at(nearest, revision));
  }

  /** The smallest revision at which every read is exact. */
  public long safePoint() {
    return safePoint;
  }

  /**
   * Publishes a safe point, at or above the one before, and returns every revision held after that.
   */
  public long[] raiseSafePoint(long raised) {
    safePoint = Math.max(safePoint, raised);
    return held();
  }

  /** Every registered revision, sorted; may contain duplicates. */
  public long[] held() {
    return leases.stream().mapToLong(Lease::revision).sorted().toArray();
  }

  /** The smallest registered revision, or {@code otherwise} if there is none. */
  public long oldest(long otherwise) {
    return leases.stream().mapToLong(Lease::revision).reduce(otherwise, Math::min);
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
   * The age of the oldest reader, except those that only retain versions; 0 if there is none. It
   * counts from the last call of this method before the reader came: reading the clock for each
   * reader would cost more than the precision is worth.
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

  public int size() {
    return leases.size();
  }
}
