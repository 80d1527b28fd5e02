package io.varve.client.queue;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.client.OperationResults;
import io.varve.client.TransactionView;
import io.varve.client.UnknownOutcomeException;
import io.varve.client.VarveException;
import io.varve.client.VarveOperation;
import io.varve.client.VarveProblem;
import io.varve.client.VarveTransaction;
import io.varve.client.VarveValue;
import io.varve.client.internal.json.JsonBody;
import io.varve.client.internal.lease.CoordinationCalls;
import io.varve.client.internal.lease.Lease;
import io.varve.client.internal.lease.LeaseWait;
import io.varve.client.lock.HeldLock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One delivery of a job from a {@link VarveQueue} to a consumer. The client renews the lease on the
 * job in the background until the delivery ends or the lease is lost. Thread-safe.
 *
 * <p>The delivery ends with the first call of {@link #acknowledge(VarveOperation...) acknowledge},
 * {@link #fail}, {@link #reject}, {@link #release} or {@link #close}. Of these methods, only {@code
 * acknowledge} throws exceptions. If the request of another of these methods fails, the client
 * retries the request in the background. In the worst case, the job becomes available again when
 * its lease expires.
 */
public final class QueueJob implements AutoCloseable {
  /**
   * The number of releases after which a released job is delayed. This many conflicts in a row are
   * normal.
   */
  private static final int PROMPT_RELEASES = 10;

  private static final int INSUFFICIENT_STORAGE = 507;
  private static final int MAX_CAUSES = 20;
  private static final int MAX_ERROR_CHARS = 1_000;

  private final CoordinationCalls calls;
  private final String queue;
  private final RedeliveryPolicy policy;
  private final JobInfo job;
  private final long deliveries;
  private final Lease lease;

  private final String receipt;
  private final AtomicBoolean isSettled = new AtomicBoolean();

  /**
   * Whether the acknowledgment failed with an error for which the job is not to blame, such as an
   * unavailable server or a full disk. If so, {@link #close} returns the job to the queue without
   * counting a failed attempt.
   */
  private volatile boolean hasMetOutage;

  /** Describes what {@link #fail} did with a job. */
  public enum Outcome {
    /** The failure counted as an attempt, and the job will be delivered again after a delay. */
    DELAYED,
    /** The failure used up the last attempt, and the job is now a dead letter. */
    DEAD_LETTER,
    /**
     * The failure did not count as an attempt, because it was caused by a conflict or an outage of
     * Varve, or because the delivery had already ended.
     */
    NOT_COUNTED
  }

  QueueJob(
      CoordinationCalls calls,
      String queue,
      RedeliveryPolicy policy,
      Duration duration,
      LeaseWait.Grant grant) {
    this.calls = calls;
    this.queue = queue;
    this.policy = policy;
    this.job = JobInfo.of(grant.json());
    this.deliveries = grant.json().required("deliveries").longValue();
    this.receipt = grant.json().required("receipt").stringValue();
    String name = "job " + job.id() + " of " + queue;
    this.lease =
        new Lease(calls, name, duration, grant.startNanos(), "/v1/queues/renew", identity());
  }

  private JsonBody identity() {
    return JsonBody.of("queue", queue).and("receipt", receipt);
  }

  /** Returns the id that {@link VarveQueue#add} assigned to the job. */
  public String id() {
    return job.id();
  }

  /** Returns the value of the job. */
  public VarveValue value() {
    return job.value();
  }

  /**
   * Returns how many times the job has been delivered, including this delivery. Every delivery
   * counts, even if it did not end in a failure.
   */
  public long deliveries() {
    return deliveries;
  }

  /**
   * Returns the number of this attempt, which is the number of the job's earlier failures plus 1.
   */
  public long attempt() {
    return job.failures() + 1;
  }

  /**
   * Returns whether this consumer still holds the lease on the job, by the same rules as {@link
   * HeldLock#isHeld}. If the job is {@linkplain VarveQueue#cancel canceled}, the consumer loses the
   * lease at the next renewal.
   */
  public boolean isHeld() {
    return lease.isHeld();
  }

  /**
   * Registers a listener that is called once if the lease on the job is lost. The listener runs as
   * described for {@link HeldLock#onLost}.
   */
  public void onLost(Runnable listener) {
    lease.onLost(listener);
  }

  /**
   * Marks the job as completed by removing it from the queue, and runs {@code operations} in the
   * same commit. Only one delivery of a job can be acknowledged, so these operations are applied
   * exactly once per job.
   *
   * @return false if the job was canceled, or if the lease has expired or was given up; in that
   *     case nothing was written
   * @throws UnknownOutcomeException if the client cannot tell whether the acknowledgment was
   *     committed. If it was not committed, the job is delivered again
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public boolean acknowledge(VarveOperation... operations) {
    calls.beforeWrite().run();
    lease.expectEnd();
    List<VarveOperation> all = new ArrayList<>(List.of(operations));
    all.add(0, new VarveOperation.Acknowledge(queue, receipt));
    try {
      OperationResults unusedResults = calls.run(all);
      isSettled.set(true);
      return true;
    } catch (VarveException e) {
      if (e.code().equals(VarveProblem.JOB_LOST)) {
        isSettled.set(true);
        return false;
      }
      hasMetOutage = isFaultOfVarve(e);
      throw e;
    } finally {
      lease.end();
    }
  }

  /**
   * Adds the acknowledgment of the job to {@code transaction}, so that the job is removed from the
   * queue if the transaction commits. Only one delivery of a job can be acknowledged, so the writes
   * of the transaction are applied exactly once per job. Close the job after the commit.
   *
   * @throws VarveException with the code {@link VarveProblem#JOB_LOST} if the job has been
   *     canceled, completed, or delivered again. In that case you must roll the transaction back
   */
  public void acknowledge(TransactionView transaction) {
    if (isSettled.get()) { // its release may still be on the way
      String detail =
          "The delivery of job %s of %s has ended. Roll the transaction back."
              .formatted(id(), queue);
      throw VarveTransaction.leaseLost(transaction, VarveProblem.JOB_LOST, detail);
    }
    OperationResults unused = transaction.run(new VarveOperation.Acknowledge(queue, receipt));
    if (transaction instanceof VarveTransaction own) {
      own.afterCommit(
          () -> {
            isSettled.set(true);
            lease.end();
          });
    }
  }

  /**
   * Reports that this attempt has failed. The job is delivered again after the delay that the
   * consumer's {@link RedeliveryPolicy} specifies. If this was the last allowed attempt, the job
   * becomes a dead letter instead. If the failure was caused by a transaction conflict or an outage
   * of Varve, the job is {@linkplain #release() released}, and the attempt does not count.
   *
   * @param cause the failure; up to 1,000 characters of its class name and message are stored with
   *     the job
   * @return what was done with the job
   */
  public Outcome fail(Throwable cause) {
    Throwable root = cause;
    for (int depth = 0; depth < MAX_CAUSES; depth++) {
      if (root instanceof VarveException call && isFaultOfVarve(call)) {
        release();
        return Outcome.NOT_COUNTED;
      }
      Throwable next = root.getCause();
      root = next == null ? root : next;
    }
    return countFailure(
        cause.toString().contains(root.toString())
            ? cause.toString()
            : cause + "; caused by " + root);
  }

  /**
   * Returns whether a failure should not count against the job. An expired transaction does count,
   * because the job's work would take just as long in the next attempt.
   */
  private static boolean isFaultOfVarve(VarveException e) {
    return switch (e.code()) {
      case VarveProblem.TRANSACTION_EXPIRED -> false;
      case VarveProblem.JOB_LOST, VarveProblem.TRANSACTION_NOT_FOUND, VarveProblem.WRONG_STEP ->
          true;
      case VarveProblem.TRANSACTION_FINISHED -> !"COMMITTED".equals(e.problem().member("state"));
      default -> e.isTransient() || e.status() == INSUFFICIENT_STORAGE;
    };
  }

  private Outcome countFailure(String reason) {
    if (!reportFailure(reason, policy.attempts())) {
      return Outcome.NOT_COUNTED;
    }
    return attempt() >= policy.attempts() ? Outcome.DEAD_LETTER : Outcome.DELAYED;
  }

  private boolean reportFailure(String reason, int maxAttempts) {
    StringBuilder error = new StringBuilder();
    reason
        .codePoints()
        .limit(MAX_ERROR_CHARS)
        .map(point -> Character.getType(point) == Character.SURROGATE ? '?' : point)
        .forEach(error::appendCodePoint);
    return settle(
        "/v1/queues/fail",
        identity()
            .and("error", error)
            .and("maxAttempts", maxAttempts)
            .and("firstDelay", policy.firstDelay())
            .and("maxDelay", policy.longestDelay()));
  }

  /**
   * Turns the job into a dead letter immediately. Use this method if no further attempt can
   * succeed.
   *
   * @param reason an explanation, of which up to 1,000 characters are stored with the dead letter
   */
  public void reject(String reason) {
    boolean unused = reportFailure(reason, 1);
  }

  /**
   * Returns the job to the queue without counting a failed attempt. After each of its first ten
   * releases, the job is available again immediately. After further releases, the job waits for the
   * increasing delays of the consumer's {@link RedeliveryPolicy}.
   */
  public void release() {
    long beyond = deliveries - job.failures() - PROMPT_RELEASES;
    release(beyond <= 0 ? Duration.ZERO : delay(beyond));
  }

  /**
   * Returns the job to the queue without counting a failed attempt, and makes the job available
   * again after {@code delay}.
   */
  public void release(Duration delay) {
    settle(
        "/v1/queues/release", identity().and("delay", delay.isNegative() ? Duration.ZERO : delay));
  }

  /**
   * Ends the delivery, if it has not ended yet. Closing a job without acknowledging it counts as a
   * {@linkplain #fail failed attempt}.
   */
  @Override
  public void close() {
    if (hasMetOutage) {
      release();
    } else if (!isSettled.get()) {
      Outcome unused = countFailure("The job was closed without an acknowledgment.");
    }
  }

  private Duration delay(long failures) {
    return policy.delay(failures, calls.transport().runtime().random().getAsDouble());
  }

  /** Ends the delivery with this call. Returns false if the delivery had certainly ended before. */
  @CanIgnoreReturnValue
  private boolean settle(String path, JsonBody body) {
    if (isSettled.getAndSet(true)) {
      return false;
    }
    lease.end();
    return calls.cleanUp(lease.duration(), path, () -> body);
  }
}
