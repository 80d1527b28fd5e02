package io.varve.backpressure;

import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.ownership.OwnedRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides which writes are admitted. Every commit consults this class first, and the write monitor
 * sets the policy. Thread-safe.
 *
 * <p>Writes are refused before the storage engine is affected, because an orderly refusal is no
 * longer possible once the engine has run out of space or has stopped its writers.
 */
public final class WriteAdmission {
  /**
   * The longest time that a writer waits for the next policy. If the monitor sets no more policies,
   * writers proceed slowly.
   */
  private static final long LONGEST_WAIT_NANOS = Duration.ofSeconds(5).toNanos();

  /**
   * The bytes that a commit takes from the reserve in addition to its keys and values, for its log
   * record and its stored response.
   */
  private static final long COMMIT_OVERHEAD_BYTES = 512;

  /** Deletes of this many bytes of keys are admitted whether the keys exist or not. */
  private static final long UNCHECKED_DELETE_BYTES = 1024;

  private final WriteThrottle throttle = new WriteThrottle(WriteAdmission::sleepNanos);
  private final FolderShares shares = new FolderShares();

  private volatile Period period = new Period(Policy.OPEN, Long.MAX_VALUE);

  /**
   * The key ranges that the configuration reserves for an owner. The reservations survive a
   * reopening of the store.
   */
  private volatile List<OwnedRange> reserved = List.of();

  /**
   * What the locks and queues of a commit ask of the disk.
   *
   * @param addedBytes 0 if they only free space
   * @param mayUseReserve whether the commit finishes a job, or changes only leases and the states
   *     of jobs
   * @param queues the names of the queues to which the commit adds jobs
   */
  public record Coordination(long addedBytes, boolean mayUseReserve, List<Key> queues) {
    /** The demand of a commit that changes only user keys. */
    public static final Coordination NONE = new Coordination(0, false);

    /** The demand of a commit that adds no job. */
    public Coordination(long addedBytes, boolean mayUseReserve) {
      this(addedBytes, mayUseReserve, List.of());
    }
  }

  /** The kinds of writes that are admitted. */
  public enum Admitted {
    /** All writes are admitted. */
    ALL,
    /**
     * Commits that only delete are admitted, because they free space. Other commits are admitted as
     * far as a reserve of bytes allows, of which each folder gets a {@linkplain FolderShares
     * share}.
     */
    DELETES,
    /** No write is admitted. */
    NONE
  }

  /**
   * A decision on which writes are admitted, which holds until the next policy is set.
   *
   * @param refusal the error for the writes that are not admitted
   */
  public record Policy(Admitted admitted, Supplier<StoreException> refusal) {
    /** Admits all writes. */
    public static final Policy OPEN =
        new Policy(
            Admitted.ALL,
            () -> {
              throw new IllegalStateException("A policy that admits all writes has no refusal.");
            });

    /** Whether puts, and possibly all writes, are refused because the disk is full. */
    public boolean isShortOfSpace() {
      return admitted != Admitted.ALL && refusal.get().code() == ErrorCode.DISK_FULL;
    }

    /** Whether all writes are refused because the disk is full. */
    public boolean isDiskFull() {
      return admitted == Admitted.NONE && refusal.get().code() == ErrorCode.DISK_FULL;
    }
  }

  /** The period for which a policy holds, with the bytes admitted in it. */
  private static final class Period {
    private final Policy policy;
    private final long capacityBytes;
    private final AtomicLong bytes = new AtomicLong();
    private final CountDownLatch over = new CountDownLatch(1);

    Period(Policy policy, long capacityBytes) {
      this.policy = policy;
      this.capacityBytes = capacityBytes;
    }

    boolean isUnbounded() {
      return capacityBytes == Long.MAX_VALUE;
    }

    /**
     * Whether there is capacity for {@code more} bytes. The first write of a period is always
     * admitted.
     */
    boolean tryReserve(long more) {
      long all = bytes.addAndGet(more);
      return all <= capacityBytes || all == more;
    }

    /** Whether {@code more} bytes fit into the reserve. */
    boolean tryTakeFromReserve(long more) {
      if (bytes.addAndGet(more) <= capacityBytes) {
        return true;
      }
      bytes.addAndGet(-more); // a smaller commit may still fit
      return false;
    }

    long leftBytes() {
      return capacityBytes - bytes.get();
    }

    /** Waits for the end of the period; returns false on timeout. */
    boolean awaitEnd() {
      try {
        return over.await(LONGEST_WAIT_NANOS, TimeUnit.NANOSECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw StoreErrors.shuttingDown();
      }
    }
  }

  /**
   * Sets the policy from now on, with a bound on the bytes admitted.
   *
   * @param capacityBytes how many bytes may be admitted before the next policy; further writes wait
   *     for the next policy, so that a fast writer cannot fill the disk between two checks. While
   *     only deletes are admitted, the capacity is the reserve for all other writes, which are
   *     refused once the reserve is used up
   */
  public void setPolicy(Policy next, long capacityBytes) {
    Period before = period;
    period = new Period(next, capacityBytes);
    before.over.countDown();
  }

  /**
   * Limits the rate of all writers together from now on; {@link Long#MAX_VALUE} lifts the limit.
   */
  public void setMaxBytesPerSecond(long rate) {
    throttle.setBytesPerSecond(rate);
  }

  /** Whether writers wait after their commits. */
  public boolean isPacing() {
    return throttle.isLimited();
  }

  /** Returns the shares of the reserve, which the write monitor keeps up to date. */
  public FolderShares shares() {
    return shares;
  }

  public Policy policy() {
    return period.policy;
  }

  /** Reserves a range for its owner. Call it before any writer starts. */
  public synchronized void reserve(OwnedRange range) {
    List<OwnedRange> all = new ArrayList<>(reserved);
    all.add(range);
    reserved = List.copyOf(all);
  }

  /** The ranges that {@link #reserve} has reserved. */
  public List<OwnedRange> reserved() {
    return reserved;
  }

  /** Admits writes, perhaps after a delay, or throws {@code DISK_FULL} or {@code WRITE_STALL}. */
  public void admit(WriteSet writes) {
    admit(writes, Coordination.NONE);
  }

  /** Admits writes together with changes of locks and queues, like {@link #admit(WriteSet)}. */
  public void admit(WriteSet writes, Coordination coordination) {
    Period now = period;
    while (!isAdmitted(writes, coordination, now) && now.awaitEnd()) {
      now = period;
    }
  }

  /**
   * Holds up the writer of a finished commit while the rate of writes is limited. A writer waits
   * after its commit, because it then holds no lock that all writers need. A transaction that has
   * reserved keys keeps them during the wait, so writers of those keys may wait with it.
   */
  public void pace(WriteSet committed) {
    throttle.acquire(committed.bytes());
  }

  /**
   * Sleeps, unless the thread is interrupted. Parking would not do, because the end of a writer's
   * earlier commit unparks that writer.
   */
  private static void sleepNanos(long nanos) {
    try {
      TimeUnit.NANOSECONDS.sleep(nanos);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns false if the write must wait for the end of the period. */
  private boolean isAdmitted(WriteSet writes, Coordination coordination, Period now) {
    Policy policy = now.policy;
    return switch (policy.admitted()) {
      case ALL -> now.isUnbounded() || now.tryReserve(writes.bytes() + coordination.addedBytes);
      case DELETES -> {
        boolean fits =
            freesSpace(writes, coordination) || tryTakeFromReserve(writes, coordination, now);
        if (!fits && period == now) { // the shares may belong to the next policy already
          throw policy.refusal().get();
        }
        yield fits;
      }
      case NONE -> throw policy.refusal().get();
    };
  }

  private static boolean onlyDeletes(WriteSet writes, Coordination coordination) {
    return coordination.addedBytes == 0
        && writes.writes().stream().allMatch(write -> write.value() == null);
  }

  /** The delete of a missing key only adds a tombstone, so a flood of such deletes fills a disk. */
  private boolean freesSpace(WriteSet writes, Coordination coordination) {
    return onlyDeletes(writes, coordination)
        && (writes.bytes() <= UNCHECKED_DELETE_BYTES
            || 2 * shares.bytesOfLiveKeys(writes) >= writes.bytes());
  }

  private boolean tryTakeFromReserve(WriteSet writes, Coordination coordination, Period now) {
    long bytes = writes.bytes() + coordination.addedBytes + COMMIT_OVERHEAD_BYTES;
    boolean onlyDeletes = onlyDeletes(writes, coordination);
    Stream<Key> growing =
        Stream.concat(
            writes.writes().stream()
                .filter(write -> onlyDeletes || write.value() != null)
                .map(Write::key),
            coordination.queues.stream());
    return shares.tryTake(
            growing, bytes, now.leftBytes(), coordination.mayUseReserve || onlyDeletes)
        && now.tryTakeFromReserve(bytes);
  }
}
