package io.varve.client;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * One acquisition of a {@link VarveLock}. Its lease is renewed in the background until it is
 * released or lost. Any thread may use and release it.
 *
 * <p>A process can be paused right after {@link #isHeld}, for longer than the lease. So only a
 * {@linkplain #fence() fence} or the {@linkplain #token token} keeps a former holder from writing.
 */
public final class HeldLock implements AutoCloseable {
  private final String name;
  private final long token;
  private final Lease lease;
  private final VarveCondition.OfValue fence;
  private final ConditionalCalls calls;
  private final Predicate<Duration> deleteKeys;
  private final AtomicBoolean isReleased = new AtomicBoolean();

  HeldLock(
      String name,
      long token,
      Lease lease,
      VarveCondition.OfValue fence,
      ConditionalCalls calls,
      Predicate<Duration> deleteKeys) {
    this.name = name;
    this.token = token;
    this.lease = lease;
    this.fence = fence;
    this.calls = calls;
    this.deleteKeys = deleteKeys;
  }

  /**
   * Returns the fencing token, which is higher than that of every earlier holder. Pass it to other
   * systems, so that they can refuse a token below the highest that they have seen.
   */
  public long token() {
    return token;
  }

  /**
   * Returns whether the lock is neither released nor lost, without a request. It is lost when nine
   * tenths of the lease have passed without a confirmed renewal, when a renewal finds the lease
   * deleted, or when the client is closed. Once false, it stays false.
   */
  public boolean isHeld() {
    return lease.isHeld();
  }

  /**
   * Registers a listener that runs once if the lock is lost before its release. It runs in a
   * background thread, or at once if the lock is already lost.
   */
  public void onLost(Runnable listener) {
    lease.onLost(listener);
  }

  /**
   * Returns a condition for {@link ConditionalTransaction#when}. It holds until this holder
   * releases the lock or another one acquires it.
   */
  public VarveCondition fence() {
    return fence;
  }

  /**
   * Makes a transaction commit only while {@link #fence()} holds. If another holder takes over
   * before the commit, the transaction conflicts. Renewals cause no conflict, except for one in 12
   * hours.
   *
   * @throws VarveException with the code {@link Problem#LOCK_LOST} if the lock is lost or released
   * @throws IllegalArgumentException if the transaction has snapshot isolation, which does not
   *     check what it has read
   */
  public void fence(TransactionView transaction) {
    if (transaction instanceof ClientTransaction own && own.hasSnapshotIsolation()) {
      throw new IllegalArgumentException(
          "Snapshot isolation cannot be fenced. Use a serializable transaction.");
    }
    if (!isHeld()
        || transaction
            .get(fence.key())
            .filter(own -> own.value().equals(fence.value()))
            .isEmpty()) {
      String detail = "Lock " + name + " is not held with token " + token + ". Acquire it again.";
      throw new VarveException(
          Problem.of(0, Problem.LOCK_LOST, detail, false), FailureKind.REFUSED, null);
    }
  }

  /**
   * Releases the lock; call this after a loss too. It throws nothing, and works in an interrupted
   * thread. If its request fails or takes over 5 s, it is retried in the background, and at worst
   * the lease expires.
   *
   * @return whether the lock was held until now
   */
  public boolean release() {
    if (isReleased.getAndSet(true)) {
      return false;
    }
    boolean wasHeld = lease.end();
    return calls.cleanUp(lease.duration(), deleteKeys) && wasHeld;
  }

  /**
   * Stops renewing the lease, and lets the lock expire after {@code delay}, whether or not this
   * process still runs then. {@link #isHeld} is false from now on. A later call sets another delay,
   * and {@link #release} frees the lock at once.
   *
   * @param delay at least 1 ms
   * @return false if the lock has already expired, or is released
   * @throws VarveException if the server refuses, or cannot be reached; the lock then expires with
   *     its lease, or with an earlier delay
   */
  public boolean expireAfter(Duration delay) {
    boolean unused = lease.end();
    ConditionalTransaction expiry =
        ConditionalTransaction.when(lease.isAlive(), fence)
            .then(lease.expiry(delay), new VarveOperation.Touch(fence.key(), delay));
    return calls.send(calls.keyed(expiry)).succeeded();
  }

  /** Releases the lock; see {@link #release}. */
  @Override
  public void close() {
    boolean unused = release();
  }
}
