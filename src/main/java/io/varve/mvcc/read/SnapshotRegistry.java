package io.varve.mvcc.read;

import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The revisions in use by readers, which prune, flush and conflict checks must respect. */
public final class SnapshotRegistry {
  /*
   * A reader registers its revision and then reads the floor. A flush or prune that drops versions
   * publishes the raised floor and then reads the registry. Whichever comes second sees the other:
   * either the reader is refused, or its revision is respected. The floor is volatile and the set
   * concurrent, so the four steps have one order.
   *
   * Below the floor a revision can still be read if another confirmed reader holds that
   * revision, or an earlier one with the same keys, since its versions were kept for that one. Only
   * confirmed readers count: two that were both about to be refused must not vouch for each other.
   */
  private final Set<Lease> leases = ConcurrentHashMap.newKeySet();
  private final SameKeys sameKeys;
  private volatile long floor;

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
    private volatile boolean onlyKeeps;

    private Lease(long revision) {
      this.revision = revision;
    }

    public long revision() {
      return revision;
    }

    /** Marks a lease whose holder only keeps versions, and never commits on what it read. */
    public void onlyKeeps() {
      onlyKeeps = true;
    }

    @Override
    public void close() {
      leases.remove(this);
    }
  }

  /**
   * Registers a reader at {@code revision}; throws {@code REVISION_PRUNED} below the floor.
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
    long now = floor;
    if (isPruned(revision.value(), now)) {
      throw StoreErrors.revisionPruned(revision, new Revision(now));
    }
  }

  /**
   * Registers a revision again, whatever the floor is. It must have been registered whenever
   * versions could be dropped. The lease only keeps versions.
   */
  public Lease resume(long revision) {
    Lease lease = new Lease(revision);
    lease.onlyKeeps = true;
    lease.confirmed = true;
    leases.add(lease);
    return lease;
  }

  private boolean isPruned(long revision, long floorNow) {
    return revision < floorNow && revision != 0 && !isHeld(revision);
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
  public long floor() {
    return floor;
  }

  /** Publishes a floor, at or above the one before, and returns every revision held after that. */
  public long[] raiseFloor(long raised) {
    floor = Math.max(floor, raised);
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
        .filter(lease -> !lease.onlyKeeps)
        .mapToLong(Lease::revision)
        .reduce(Long.MAX_VALUE, Math::min);
  }

  /**
   * The age of the oldest reader, except those that only keep versions; 0 if there is none. It
   * counts from the last call of this method before the reader came: reading the clock for each
   * reader would cost more than the answer is worth.
   */
  public long oldestReaderAgeNanos() {
    long now = System.nanoTime();
    lastLookNanos = now;
    long oldest = 0;
    for (Lease lease : leases) {
      if (!lease.onlyKeeps) {
        oldest = Math.max(oldest, now - lease.sinceNanos);
      }
    }
    return oldest;
  }

  public int size() {
    return leases.size();
  }
}
