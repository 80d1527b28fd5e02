package io.varve.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Takes jobs from a {@link VarveQueue}, starting with the oldest available job. The consumer waits
 * for jobs on a single watch, so it sends no requests while the queue is empty.
 *
 * <p>This class is thread-safe. The worker threads of a process should share one consumer.
 */
public final class QueueConsumer implements AutoCloseable {
  /**
   * The number of deliveries without a result after which a job becomes a dead letter. The limit is
   * needed because a job that crashes its consumers never reports a failure. An outage or an
   * unrelated crash costs a healthy job only one such delivery.
   */
  static final int MAX_ABANDONED_DELIVERIES = 20;

  private final ConditionalCalls calls;
  private final VarveQueue queue;
  private final Duration lease;
  private final RedeliveryPolicy policy;
  private final ReadyJobs ready;

  QueueConsumer(
      ConditionalCalls calls,
      VarveQueue queue,
      Duration lease,
      RedeliveryPolicy policy,
      ReadyJobs ready) {
    this.calls = calls;
    this.queue = queue;
    this.lease = lease;
    this.policy = policy;
    this.ready = ready;
  }

  /**
   * Waits until a job is available, and returns the job. The wait continues through restarts and
   * outages of the server. The caller must close the returned job.
   *
   * @throws InterruptedException if the thread is interrupted while it waits
   * @throws IllegalStateException if the consumer or its client is closed before or during the wait
   * @throws VarveException if the server refuses a request
   */
  public QueueJob take() throws InterruptedException {
    return poll(Duration.ofNanos(Long.MAX_VALUE)).orElseThrow();
  }

  /**
   * Waits for a job like {@link #take}, but returns an empty result after {@code timeout}. If a
   * request is in progress when the timeout passes, this method waits for that request to complete.
   * An empty result does not prove that the queue is empty.
   */
  public Optional<QueueJob> poll(Duration timeout) throws InterruptedException {
    long timeoutNanos = Math.max(0, TimeUnit.NANOSECONDS.convert(timeout));
    long startNanos = calls.nanoTime();
    while (true) {
      try {
        String id = ready.take(timeoutNanos - (calls.nanoTime() - startNanos));
        if (id == null) {
          return Optional.empty();
        }
        QueueJob job = claim(id);
        if (job != null) {
          return Optional.of(job);
        }
      } catch (VarveException e) {
        ready.requireOpen();
        calls.pause(lease, e, timeoutNanos - (calls.nanoTime() - startNanos));
        if (calls.nanoTime() - startNanos >= timeoutNanos) {
          return Optional.empty();
        }
      }
    }
  }

  /**
   * Leases a job. Returns null if the job is already completed, or if another consumer has leased
   * it.
   */
  private @Nullable QueueJob claim(String id) {
    String claimKey = queue.claimPrefix() + id;
    String deliveriesKey = queue.deliveriesPrefix() + id;
    String claimId = calls.transport().uniqueId();
    ConditionalTransaction claim =
        ConditionalTransaction.when(
                VarveCondition.exists(queue.jobPrefix() + id), VarveCondition.absent(claimKey))
            .then(
                VarveOperation.put(claimKey, VarveValue.text(claimId).expiringAfter(lease)),
                VarveOperation.add(deliveriesKey, 1),
                VarveOperation.get(queue.jobPrefix() + id),
                VarveOperation.get(queue.attemptsKey(id)),
                VarveOperation.touch(deliveriesKey, JobAttempts.KEEP),
                VarveOperation.get(claimKey));
    long sentNanos = calls.nanoTime();
    ConditionalTransactionResult result;
    try {
      result = calls.claim(claim, calls.transport().requestTimeout());
    } catch (VarveException e) {
      ready.add(id);
      if (e.failureKind() == FailureKind.UNKNOWN) {
        ConditionalTransaction undo =
            ConditionalTransaction.when(VarveCondition.value(claimKey, VarveComparison.EQ, claimId))
                .then(VarveOperation.delete(claimKey), VarveOperation.add(deliveriesKey, -1));
        boolean unused = calls.cleanUp(lease, timeout -> calls.attempt(undo, timeout).succeeded());
      }
      throw e;
    }
    if (!result.succeeded()) {
      return null;
    }
    return deliver(
        id, result.results(), Lease.start(calls, claimKey, claimId, lease, sentNanos, null));
  }

  /**
   * Returns the job that was claimed, or null if the job was abandoned too often and has now become
   * a dead letter.
   */
  private @Nullable QueueJob deliver(String id, OperationResults claim, Lease renewed) {
    JobAttempts past = JobAttempts.of(claim.entry(3));
    Instant claimedAt =
        claim.entry(5).flatMap(own -> own.value().expiresAt()).orElseThrow().minus(lease);
    var delivery =
        new QueueJob.Delivery(
            id,
            claim.entry(2).orElseThrow().value(),
            claim.sum(1),
            past,
            claimedAt,
            calls.nanoTime());
    QueueJob job = new QueueJob(calls, queue, policy, delivery, renewed);
    long abandoned = job.deliveries() - 1 - past.failures() - past.releases();
    if (abandoned < MAX_ABANDONED_DELIVERIES) {
      return job;
    }
    job.reject("The consumer died or lost its lease in " + abandoned + " deliveries.");
    return null;
  }

  /**
   * Closes the consumer's watch, and ends all calls that are waiting for a job. Jobs that were
   * already taken remain leased until their deliveries end.
   */
  @Override
  public void close() {
    ready.close();
  }
}
