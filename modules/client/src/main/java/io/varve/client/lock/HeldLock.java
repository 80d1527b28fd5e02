package io.varve.client.lock;

import io.varve.client.ConditionalTransaction;
import io.varve.client.OperationResults;
import io.varve.client.TransactionView;
import io.varve.client.VarveCondition;
import io.varve.client.VarveException;
import io.varve.client.VarveOperation;
import io.varve.client.VarveProblem;
import io.varve.client.VarveTransaction;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.json.JsonBody;
import io.varve.client.internal.lease.CoordinationCalls;
import io.varve.client.internal.lease.Lease;
import io.varve.client.internal.lease.LeaseWait;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Represents one successful acquisition of a {@link VarveLock}. The client renews the lease of the
 * lock in the background until the lock is released or lost. Thread-safe: any thread may use and
 * release the lock.
 *
 * <p>Checking {@link #isHeld} before a write is not enough for safety, because the process can be
 * paused for longer than the lease right after the check. To keep a former holder from writing,
 * guard writes to Varve with a {@linkplain #fence() fence}, and writes to other systems with the
 * {@linkplain #token fencing token}.
 */
public final class HeldLock implements AutoCloseable {
  private static final String RENEW = "/v1/locks/renew";

  private final String name;
  private final long token;
  private final Lease lease;
  private final CoordinationCalls calls;
  private final AtomicBoolean isReleased = new AtomicBoolean();

  HeldLock(CoordinationCalls calls, String name, Duration duration, LeaseWait.Grant grant) {
    this.calls = calls;
    this.name = name;
    this.token = grant.json().longValue();
    this.lease = new Lease(calls, name, duration, grant.startNanos(), RENEW, identity());
  }

  private JsonBody identity() {
    return JsonBody.of("lock", name).and("token", token);
  }

  /**
   * Returns the fencing token, a number that is higher than the token of every earlier holder of
   * this lock. Send the token with your requests to other systems. Such a system can then refuse
   * any request whose token is lower than the highest token it has seen.
   */
  public long token() {
    return token;
  }

  /**
   * Returns true if the lock has been neither released nor lost. This method sends no request.
   *
   * <p>The lock is lost when nine tenths of the lease pass without a confirmed renewal, when a
   * renewal finds that the lease has ended, or when the client is closed. After this method has
   * returned false, it never returns true again.
   */
  public boolean isHeld() {
    return lease.isHeld();
  }

  /**
   * Registers a listener that is called once if the lock is lost before it is released. The
   * listener runs in a background thread. If the lock is already lost, the listener runs
   * immediately.
   */
  public void onLost(Runnable listener) {
    lease.onLost(listener);
  }

  /**
   * Returns a condition for {@link ConditionalTransaction#when} that lets a transaction write only
   * on behalf of this holder. The condition is true until this holder releases the lock, or until
   * its lease expires.
   */
  public VarveCondition fence() {
    return new VarveCondition.Fenced(name, token);
  }

  /**
   * Guards a transaction, so that it can commit only while the condition {@link #fence()} is true.
   * If the lock is lost before the commit, the transaction fails with a conflict. Renewals of the
   * lease do not cause conflicts.
   *
   * @throws VarveException with the code {@link VarveProblem#LOCK_LOST} if the lock is already lost
   *     or released
   */
  public void fence(TransactionView transaction) {
    if (!isHeld()) {
      String detail = "Lock " + name + " is not held with token " + token + ". Acquire it again.";
      throw VarveTransaction.leaseLost(transaction, VarveProblem.LOCK_LOST, detail);
    }
    OperationResults unused = transaction.run(new VarveOperation.Fence(name, token));
  }

  /**
   * Releases the lock. Call this method even if the lock has been lost. The method never throws,
   * and also works in an interrupted thread.
   *
   * <p>If the release request fails or takes more than 5 seconds, the client retries the request in
   * the background. In the worst case, the lock becomes free when its lease expires.
   *
   * @return true if the lock was still held at the time of the call
   */
  public boolean release() {
    if (isReleased.getAndSet(true)) {
      return false;
    }
    boolean wasHeld = lease.end();
    return calls.cleanUp(lease.duration(), "/v1/locks/release", this::identity) && wasHeld;
  }

  /**
   * Stops renewing the lease, and makes the server free the lock after {@code delay}, whether or
   * not this process is still running at that time. From this call on, {@link #isHeld} returns
   * false. You can call this method again to set a different delay, or call {@link #release} to
   * free the lock immediately.
   *
   * @param delay the time until the lock expires; at least 1 ms
   * @return false if the lock has already expired or has been released
   * @throws VarveException if the server refuses the request, or cannot be reached. The lock then
   *     expires at the end of its lease, or after the delay that an earlier call has set
   */
  public boolean expireAfter(Duration delay) {
    lease.end();
    Call renewal =
        Call.of("POST", RENEW, Call.Kind.SAFE)
            .json(identity().and("lease", delay))
            .expecting(VarveProblem.LOCK_LOST);
    return calls.transport().send(renewal).isSuccess();
  }

  /**
   * Releases the lock after {@code delay}. Unlike {@link #expireAfter}, this method never throws,
   * works in an interrupted thread, and retries in the background as {@link #release} does.
   */
  public void releaseAfter(Duration delay) {
    lease.end();
    long startNanos = calls.nanoTime();
    calls.cleanUp(
        lease.duration(),
        RENEW,
        () -> {
          long leftMs = Math.max(1, delay.minusNanos(calls.nanoTime() - startNanos).toMillis());
          return identity().and("lease", Duration.ofMillis(leftMs));
        });
  }

  /** Releases the lock; see {@link #release}. */
  @Override
  public void close() {
    boolean unused = release();
  }
}
