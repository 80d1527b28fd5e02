package io.varve.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * One delivery of a job of a {@link VarveQueue}. Its lease is renewed in the background until it is
 * acknowledged, released or lost. Thread-safe.
 */
public final class QueueJob implements AutoCloseable {
  private final ConditionalCalls calls;
  private final VarveQueue queue;
  private final String id;
  private final VarveValue value;
  private final long deliveries;
  private final Lease lease;
  private final AtomicBoolean isSettled = new AtomicBoolean();

  QueueJob(
      ConditionalCalls calls,
      VarveQueue queue,
      String id,
      VarveValue value,
      long deliveries,
      Lease lease) {
    this.calls = calls;
    this.queue = queue;
    this.id = id;
    this.value = value;
    this.deliveries = deliveries;
    this.lease = lease;
  }

  /** Returns the id that {@link VarveQueue#add} gave the job. */
  public String id() {
    return id;
  }

  /** Returns the value of the job. */
  public VarveValue value() {
    return value;
  }

  /**
   * Returns how often the job has been leased, from 1. A lease whose response was lost counts too.
   */
  public long deliveries() {
    return deliveries;
  }

  /** Returns whether the lease is still held, judged as by {@link HeldLock#isHeld}. */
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
   * @return false if the lease has expired or was given up; nothing was written then
   * @throws UnknownOutcomeException if it may have been committed; if not, the job is delivered
   *     again
   * @throws VarveException if the server refuses, or cannot be reached
   */
  public boolean acknowledge(VarveOperation... operations) {
    calls.transport().beforeWrite();
    // A renewal after the commit would report a loss.
    boolean unused = lease.end();
    List<VarveOperation> all = new ArrayList<>(List.of(operations));
    all.add(VarveOperation.delete(queue.jobPrefix() + id));
    all.add(VarveOperation.delete(queue.claimPrefix() + id));
    all.add(VarveOperation.delete(queue.deliveriesPrefix() + id));
    var commit = new ConditionalTransaction(List.of(lease.isAlive()), all, List.of(), null);
    boolean isDone = calls.send(calls.keyed(commit)).succeeded();
    isSettled.set(true);
    return isDone;
  }

  /**
   * Returns the job to the queue, to be delivered again after {@code delay}; the server adds up to
   * about a second to a delay above zero. Does nothing if the job is acknowledged or released. Like
   * {@link HeldLock#release}, it throws nothing if its request fails.
   */
  public void release(Duration delay) {
    if (isSettled.getAndSet(true)) {
      return;
    }
    boolean unusedWasHeld = lease.end();
    String key = queue.claimPrefix() + id;
    ConditionalTransaction release =
        ConditionalTransaction.when(lease.isAlive())
            .then(
                delay.compareTo(Duration.ofMillis(1)) < 0
                    ? VarveOperation.delete(key)
                    : VarveOperation.put(key, VarveValue.text("delayed").expiringAfter(delay)));
    boolean unused =
        calls.cleanUp(lease.duration(), timeout -> calls.attempt(release, timeout).succeeded());
  }

  /** Returns the job to the queue at once, unless it is acknowledged or released. */
  @Override
  public void close() {
    release(Duration.ZERO);
  }
}
