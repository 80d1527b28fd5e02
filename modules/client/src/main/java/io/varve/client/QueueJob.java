package io.varve.client;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One delivery of a job of a {@link VarveQueue}. Its lease is renewed in the background until the
 * delivery ends or the lease is lost. Thread-safe.
 *
 * <p>The first call of {@link #acknowledge(VarveOperation...) acknowledge}, {@link #fail}, {@link
 * #reject}, {@link #release} or {@link #close} ends the delivery. The last four throw nothing. If
 * their request fails, it is retried in the background, and at worst the job returns when its lease
 * expires.
 */
public final class QueueJob implements AutoCloseable {
  /** So many conflicts in a row are ordinary, and need no delay. */
  private static final int PROMPT_RELEASES = 10;

  private static final int INSUFFICIENT_STORAGE = 507;
  private static final int MAX_CAUSES = 20;

  private final ConditionalCalls calls;
  private final VarveQueue queue;
  private final RedeliveryPolicy policy;
  private final Delivery delivery;
  private final Lease lease;
  private final String jobKey;
  private final String claimKey;
  private final AtomicBoolean isSettled = new AtomicBoolean();

  /** Whether a transaction has the acknowledgment, and so has probably removed the job. */
  private volatile boolean isInTransaction;

  /** Whether the acknowledgment has failed through no fault of the job. */
  private volatile boolean hasMetOutage;

  /**
   * What a claim has read.
   *
   * @param number counts from 1
   * @param claimedAt the time of the claim on the clock of the store
   * @param claimedNanos the same moment on the clock of this client
   */
  record Delivery(
      String id,
      VarveValue value,
      long number,
      JobAttempts past,
      Instant claimedAt,
      long claimedNanos) {}

  /** What {@link #fail} has done with a job. */
  public enum Outcome {
    /** The job has used up an attempt, and returns after a delay. */
    DELAYED,
    /** The job has used up its last attempt, and is a dead letter. */
    DEAD_LETTER,
    /** The job has used up no attempt, because Varve failed or the delivery had ended. */
    NOT_COUNTED
  }

  QueueJob(
      ConditionalCalls calls,
      VarveQueue queue,
      RedeliveryPolicy policy,
      Delivery delivery,
      Lease lease) {
    this.calls = calls;
    this.queue = queue;
    this.policy = policy;
    this.delivery = delivery;
    this.lease = lease;
    this.jobKey = queue.jobPrefix() + delivery.id();
    this.claimKey = queue.claimPrefix() + delivery.id();
  }

  /** Returns the id that {@link VarveQueue#add} gave the job. */
  public String id() {
    return delivery.id();
  }

  /** Returns the value of the job. */
  public VarveValue value() {
    return delivery.value();
  }

  /** Returns how often the job has been delivered, from 1, for whatever reason. */
  public long deliveries() {
    return delivery.number();
  }

  /** Returns the number of this attempt, from 1: one more than the failures of the job. */
  public long attempt() {
    return delivery.past().failures() + 1;
  }

  /**
   * Returns whether the lease is still held, judged as by {@link HeldLock#isHeld}. A job that is
   * {@linkplain VarveQueue#cancel canceled} loses its lease at the next renewal.
   */
  public boolean isHeld() {
    return lease.isHeld();
  }

  /** Registers a listener for the loss of the lease, as {@link HeldLock#onLost} does. */
  public void onLost(Runnable listener) {
    lease.onLost(listener);
  }

  /**
   * Removes the job from the queue, and runs {@code operations} in the same commit. That succeeds
   * for one delivery only, so these writes happen exactly once for the job.
   *
   * @return false if the job is canceled, or the lease has expired or was given up; nothing was
   *     written then
   * @throws UnknownOutcomeException if it may have been committed; if not, the job is delivered
   *     again
   * @throws VarveException if the server refuses, or cannot be reached
   */
  public boolean acknowledge(VarveOperation... operations) {
    calls.transport().beforeWrite();
    // A renewal after the commit would report a loss.
    boolean unused = lease.end();
    List<VarveOperation> all = new ArrayList<>(List.of(operations));
    all.addAll(removal());
    try {
      boolean isDone = calls.send(calls.keyed(whileLeased(all))).succeeded();
      isSettled.set(true);
      return isDone;
    } catch (VarveException e) {
      hasMetOutage = isFaultOfVarve(e);
      throw e;
    }
  }

  /**
   * Removes the job from the queue if {@code transaction} commits. That succeeds for one delivery
   * only, so the writes of the transaction happen exactly once for the job. Begin the transaction
   * after taking the job, and close the job after the commit.
   *
   * @throws VarveException with the code {@link Problem#JOB_LOST} if the job is canceled, done, or
   *     delivered again; the transaction must not commit then
   */
  public void acknowledge(TransactionView transaction) {
    // The claim is left out, because its renewals would be conflicts. Every later claim changes the
    // count of deliveries, and every other end of the job deletes its key.
    String deliveriesKey = queue.deliveriesPrefix() + id();
    OperationResults state =
        transaction.run(VarveOperation.count(Scan.key(jobKey)), VarveOperation.get(deliveriesKey));
    if (isSettled.get()
        || state.count(0) == 0
        || state
            .entry(1)
            .filter(count -> count.text().equals(Long.toString(deliveries())))
            .isEmpty()) {
      String detail =
          "Job %s of %s is canceled, done, or delivered again. Roll the transaction back."
              .formatted(id(), queue.name());
      throw new VarveException(
          Problem.of(0, Problem.JOB_LOST, detail, false), FailureKind.REFUSED, null);
    }
    transaction.delete(jobKey);
    transaction.delete(deliveriesKey);
    transaction.delete(queue.attemptsKey(id()));
    isInTransaction = true;
  }

  /**
   * Reports that this attempt has failed. The job returns after the delay of the consumer's {@link
   * RedeliveryPolicy}, or becomes a dead letter after its last attempt. If the cause is a conflict
   * or an outage of Varve, the job is only {@linkplain #release() released}.
   *
   * @param cause its class and message are stored with the job, up to 1,000 characters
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

  /** A transaction that has expired is the fault of its work, which would take as long again. */
  private static boolean isFaultOfVarve(VarveException e) {
    return switch (e.code()) {
      case Problem.TRANSACTION_EXPIRED -> false;
      case Problem.JOB_LOST, Problem.TRANSACTION_NOT_FOUND, Problem.WRONG_STEP -> true;
      case Problem.TRANSACTION_FINISHED -> !"COMMITTED".equals(e.problem().member("state"));
      default -> e.isTransient() || e.status() == INSUFFICIENT_STORAGE;
    };
  }

  private Outcome countFailure(String reason) {
    JobAttempts now = delivery.past().failed(reason);
    if (now.failures() >= policy.attempts()) {
      return settle(deadLetter(now)) ? Outcome.DEAD_LETTER : Outcome.NOT_COUNTED;
    }
    return settle(redelivery(now, delay(now.failures()))) ? Outcome.DELAYED : Outcome.NOT_COUNTED;
  }

  /**
   * Makes the job a dead letter at once, because no further attempt can succeed.
   *
   * @param reason stored with the dead letter, up to 1,000 characters
   */
  public void reject(String reason) {
    boolean unused = settle(deadLetter(delivery.past().failed(reason)));
  }

  /**
   * Returns the job to the queue without using up an attempt. The first ten times, it returns at
   * once, and then after the rising delays of the consumer's policy.
   */
  public void release() {
    long beyond = delivery.past().releases() + 1 - PROMPT_RELEASES;
    release(beyond <= 0 ? Duration.ZERO : delay(beyond));
  }

  /**
   * Returns the job to the queue without using up an attempt, to be delivered again after {@code
   * delay}. The server adds up to about a second to a delay above zero.
   */
  public void release(Duration delay) {
    boolean unused = settle(redelivery(delivery.past().released(), delay));
  }

  /**
   * Ends the delivery. Unless the job is acknowledged, that counts as a {@linkplain #fail failure}.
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

  private List<VarveOperation> removal() {
    List<VarveOperation> all = new ArrayList<>(VarveQueue.deletes(jobKey, claimKey));
    all.addAll(queue.deleteCounts(id()));
    return all;
  }

  private List<VarveOperation> redelivery(JobAttempts attempts, Duration delay) {
    return List.of(
        VarveOperation.put(queue.attemptsKey(id()), attempts.value()),
        delay.compareTo(Duration.ofMillis(1)) < 0
            ? VarveOperation.delete(claimKey)
            : VarveOperation.put(
                claimKey, VarveValue.text(VarveQueue.DELAYED).expiringAfter(delay)));
  }

  private List<VarveOperation> deadLetter(JobAttempts attempts) {
    List<VarveOperation> all = removal();
    all.add(VarveOperation.put(queue.deadPrefix() + id(), value()));
    all.add(
        VarveOperation.put(
            queue.errorKey(id()),
            attempts.ofDeadLetter(
                delivery
                    .claimedAt()
                    .plusNanos(calls.nanoTime() - delivery.claimedNanos())
                    .truncatedTo(ChronoUnit.MILLIS))));
    return all;
  }

  private ConditionalTransaction whileLeased(List<VarveOperation> operations) {
    return new ConditionalTransaction(
        List.of(lease.isAlive(), VarveCondition.exists(jobKey)), operations, List.of(), null);
  }

  /**
   * Ends the delivery with these writes, or only removes the claim if the job is gone. Returns
   * false if the writes are known not to be made.
   */
  private boolean settle(List<VarveOperation> writes) {
    if (isSettled.getAndSet(true)) {
      return false;
    }
    boolean unused = lease.end();
    ConditionalTransaction unclaim =
        ConditionalTransaction.when(lease.isAlive(), VarveCondition.absent(jobKey))
            .then(VarveOperation.delete(claimKey));
    return calls.cleanUp(
        lease.duration(),
        timeout ->
            !(isInTransaction && calls.attempt(unclaim, timeout).succeeded())
                && calls.attempt(whileLeased(writes), timeout).succeeded());
  }
}
