package io.varve.client.queue;

import io.varve.client.VarveException;
import io.varve.client.internal.BackgroundThreads;
import io.varve.client.internal.json.JsonBody;
import io.varve.client.internal.lease.CoordinationCalls;
import io.varve.client.internal.lease.LeaseWait;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Takes jobs from a {@link VarveQueue}, starting with the oldest available job. Each waiting thread
 * has one request that waits in the server. While jobs take only milliseconds, the consumer claims
 * up to ten at once, and gives back those that it has not taken within 250 ms.
 *
 * <p>This class is thread-safe.
 */
public final class QueueConsumer implements AutoCloseable {

  private final CoordinationCalls calls;
  private final String queue;
  private final Duration lease;
  private final RedeliveryPolicy policy;
  private final Set<LeaseWait> waits = ConcurrentHashMap.newKeySet();
  private final Prefetch prefetch;
  private volatile boolean isClosed;

  QueueConsumer(CoordinationCalls calls, String queue, Duration lease, RedeliveryPolicy policy) {
    this.calls = calls;
    this.queue = queue;
    this.lease = lease;
    this.policy = policy;
    this.prefetch = new Prefetch(calls, queue, lease);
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
    requireOpen();
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    LeaseWait.Grant ahead = prefetch.poll();
    return (ahead == null ? claim(timeout) : Optional.of(ahead))
        .map(job -> new QueueJob(calls, queue, policy, lease, job));
  }

  private Optional<LeaseWait.Grant> claim(Duration timeout) throws InterruptedException {
    var wait = new LeaseWait(calls, LeaseWait.Kind.JOB, queue, lease);
    waits.add(wait);
    try {
      requireOpen();
      Optional<LeaseWait.Grant> grant =
          wait.await(
              JsonBody.of("limit", prefetch.limit()),
              Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)));
      if (!waits.remove(wait)) {
        throw closed(); // close() gives the job back
      }
      return grant.map(prefetch::split);
    } catch (VarveException e) {
      requireOpen();
      throw e;
    } finally {
      waits.remove(wait);
    }
  }

  private void requireOpen() {
    if (isClosed || calls.transport().isClosed()) {
      throw closed();
    }
  }

  private IllegalStateException closed() {
    return new IllegalStateException("The consumer of " + queue + " or its client is closed.");
  }

  /**
   * Ends all calls that are waiting for a job. Jobs that were already taken remain leased until
   * their deliveries end.
   */
  @Override
  public void close() {
    isClosed = true;
    for (LeaseWait wait : List.copyOf(waits)) {
      if (waits.remove(wait)) {
        BackgroundThreads.start("varve-withdraw", wait::withdraw);
      }
    }
    prefetch.giveBackAll();
  }
}
