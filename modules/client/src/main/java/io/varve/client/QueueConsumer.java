package io.varve.client;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Takes jobs from a {@link VarveQueue}, the oldest available one first. It waits with one watch,
 * and sends no request while there is no job. Thread-safe: the workers of a process should share
 * one.
 */
public final class QueueConsumer implements AutoCloseable {
  /**
   * A job that kills its consumers reports no failure. So many deliveries without a result make it
   * a dead letter; an outage or a crash costs a good job only one of them.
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
   * Waits for a job, also through restarts and outages of the server. The caller must close it.
   *
   * @throws IllegalStateException if the consumer or its client is closed, before or meanwhile
   * @throws VarveException if the server refuses
   */
  public QueueJob take() throws InterruptedException {
    return poll(Duration.ofNanos(Long.MAX_VALUE)).orElseThrow();
  }

  /**
   * Waits for a job as {@link #take} does, but at most for {@code timeout}. A request that is
   * running then is completed first. An empty result does not prove that the queue is empty.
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

  /** Leases a job; returns null if it is done, or another consumer has it. */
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
      result = calls.attempt(claim, calls.transport().requestTimeout());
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

  /** Returns the job of a claim, or null if it has become a dead letter. */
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

  /** Ends the watch, and all waits for a job. Jobs that were taken stay leased. */
  @Override
  public void close() {
    ready.close();
  }
}
