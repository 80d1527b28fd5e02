package io.varve.client;

import java.time.Duration;

/**
 * A queue of jobs with at-least-once delivery. A job stays in the store until a consumer
 * acknowledges it, and is delivered again if that consumer fails. Immutable; any number of threads
 * may share one.
 *
 * <p>Its keys are below its name and a slash, so the caller must be allowed to read and write
 * there.
 */
public final class VarveQueue {
  /*
   * NAME/_jobs/ID has the value. NAME/_claims/ID is the lease of the consumer that works on it, and
   * NAME/_deliveries/ID counts such leases. The value is written once, however often the lease is.
   */
  private final ConditionalCalls calls;
  private final String name;

  VarveQueue(HttpTransport transport, String name) {
    this.calls = new ConditionalCalls(transport);
    this.name = ConditionalCalls.checkedName(name);
  }

  /**
   * Adds a job, and returns its id. Ids sort in the order of their commits.
   *
   * @throws IllegalArgumentException if the value has an expiry
   */
  public String add(VarveValue value) {
    calls.transport().beforeWrite();
    Call call = calls.keyed(ConditionalTransaction.of(addition(value)));
    return calls.send(call).results().appended(0).substring(jobPrefix().length());
  }

  /**
   * Returns the operation that adds a job, for a transaction that also writes other keys.
   *
   * @throws IllegalArgumentException if the value has an expiry
   */
  public VarveOperation addition(VarveValue value) {
    if (value.ttl() != null || value.expiresAt().isPresent()) {
      throw new IllegalArgumentException(
          "A job stays until it is acknowledged. Pass a value without an expiry.");
    }
    return VarveOperation.append(jobPrefix(), value);
  }

  /** Counts the jobs that are not acknowledged, including those that consumers are working on. */
  public long size() {
    VarveOperation count = VarveOperation.count(Scan.prefix(jobPrefix()));
    return calls.read(ConditionalTransaction.of(count)).results().count(0);
  }

  /** Opens a consumer with a lease of 15 s; see {@link #consumer(Duration)}. */
  public QueueConsumer consumer() {
    return consumer(Lease.DEFAULT_DURATION);
  }

  /**
   * Opens a consumer, which the caller must close.
   *
   * @param lease how long a job waits for a consumer that has died. It is renewed in the
   *     background, so it does not limit the time for the work
   * @throws IllegalArgumentException if the lease is shorter than a second, or longer than a year
   * @throws VarveException if the server refuses, or cannot be reached
   */
  public QueueConsumer consumer(Duration lease) {
    return new QueueConsumer(
        calls, this, Lease.checked(lease), ReadyJobs.start(calls.transport(), this));
  }

  String prefix() {
    return name + "/_";
  }

  String jobPrefix() {
    return prefix() + "jobs/";
  }

  String claimPrefix() {
    return prefix() + "claims/";
  }

  String deliveriesPrefix() {
    return prefix() + "deliveries/";
  }
}
