package io.varve.backpressure;

import io.varve.log.WriteSet;
import io.varve.model.ErrorCode;
import io.varve.model.StoreErrors;
import io.varve.model.StoreException;
import io.varve.model.history.CoordinationKeys;
import io.varve.model.ownership.OwnedRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Decides which writes are admitted. Every commit asks it first; the write monitor sets the policy.
 * Thread-safe.
 *
 * <p>It acts before the engine is affected: once that has run out of space or stops its writers, it
 * is too late for an orderly refusal.
 */
public final class WriteAdmission {
  /** The longest wait for a policy. If no more come, writers proceed slowly. */
  private static final long LONGEST_WAIT_NANOS = Duration.ofSeconds(5).toNanos();

  /** The most bytes of a commit of locks and claims that may use the reserve. */
  private static final long MAX_RESERVE_COMMIT_BYTES = 64 << 10;

  /**
   * What a commit costs the reserve beside its keys and values: its log record and stored response.
   */
  private static final long COMMIT_OVERHEAD_BYTES = 512;

  private volatile Period period = new Period(Policy.OPEN, Long.MAX_VALUE);

  /** The ranges that are owned by configuration. They outlast the reopening of the store. */
  private volatile List<OwnedRange> reserved = List.of();

  /** The kinds of writes that are admitted. */
  public enum Admitted {
    /** All of them. */
    ALL,
    /**
     * Commits that only delete, since they free space; and from a reserve, those of locks and
     * queues.
     */
    DELETES,
    /** None. */
    NONE
  }

  /**
   * A decision that holds until the next one.
   *
   * @param refusal the error for all other writes
   * @param delayNanos how long each admitted write is delayed
   */
  public record Policy(Admitted admitted, Supplier<StoreException> refusal, long delayNanos) {
    /** Admits all writes without delay. */
    public static final Policy OPEN = delayed(0);

    /** Returns a policy that admits all writes after a delay. */
    public static Policy delayed(long delayNanos) {
      return new Policy(
          Admitted.ALL,
          () -> {
            throw new IllegalStateException("A policy that admits all writes has no refusal.");
          },
          delayNanos);
    }

    /** Whether at least puts are refused because the disk is full. */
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
   *     for it, so that a fast writer cannot fill the disk between two checks. While only deletes
   *     are admitted, this is the reserve for locks and queues, beyond which they are refused
   */
  public void setPolicy(Policy next, long capacityBytes) {
    Period before = period;
    period = new Period(next, capacityBytes);
    before.over.countDown();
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
    Period now = period;
    while (!isAdmitted(writes, now) && now.awaitEnd()) {
      now = period;
    }
  }

  /** Returns false if the write must wait for the end of the period. */
  private static boolean isAdmitted(WriteSet writes, Period now) {
    Policy policy = now.policy;
    return switch (policy.admitted()) {
      case ALL -> {
        if (policy.delayNanos() > 0) {
          LockSupport.parkNanos(policy.delayNanos());
        }
        yield now.isUnbounded() || now.tryReserve(writes.bytes());
      }
      case DELETES -> {
        boolean onlyDeletes = writes.writes().stream().allMatch(write -> write.value() == null);
        if (!onlyDeletes
            && !(mayUseReserve(writes)
                && now.tryTakeFromReserve(writes.bytes() + COMMIT_OVERHEAD_BYTES))) {
          throw policy.refusal().get();
        }
        yield true;
      }
      case NONE -> throw policy.refusal().get();
    };
  }

  /** Whether a commit finishes a job, or is small and puts only keys of locks and claims. */
  private static boolean mayUseReserve(WriteSet writes) {
    return writes.writes().stream()
            .anyMatch(write -> write.value() == null && CoordinationKeys.isJob(write.key()))
        || (writes.bytes() <= MAX_RESERVE_COMMIT_BYTES
            && writes.writes().stream()
                .allMatch(
                    write -> write.value() == null || CoordinationKeys.contains(write.key())));
  }
}
