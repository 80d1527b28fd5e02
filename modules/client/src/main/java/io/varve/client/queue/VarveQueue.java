package io.varve.client.queue;

import io.varve.client.VarveException;
import io.varve.client.VarveOperation;
import io.varve.client.VarveValue;
import io.varve.client.internal.Internal;
import io.varve.client.internal.http.Call;
import io.varve.client.internal.http.RequestPaths;
import io.varve.client.internal.json.JsonBody;
import io.varve.client.internal.json.ResponseJson;
import io.varve.client.internal.lease.CoordinationCalls;
import io.varve.client.internal.lease.Lease;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * A job queue with at-least-once delivery. A job stays in the store until a consumer acknowledges
 * it. If the consumer fails, the job is delivered again. After too many failures, the job becomes a
 * dead letter, which stays in the store until it is requeued or canceled. Instances are immutable
 * and thread-safe.
 *
 * <p>The caller needs the right to write a key with the name of the queue.
 */
public final class VarveQueue {

  private static final Duration REQUEUE_TIMEOUT = Duration.ofMinutes(10);

  private final CoordinationCalls calls;
  private final String name;

  /**
   * Is not part of the API.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings({"exports", "InvalidBlockTag"})
  public VarveQueue(CoordinationCalls calls, String name) {
    this.calls = calls;
    this.name = CoordinationCalls.checkedName(name);
  }

  /**
   * Implements {@link io.varve.client.VarveClient#queues}.
   *
   * @hidden
   */
  @Internal
  @SuppressWarnings({"exports", "InvalidBlockTag"})
  public static Map<String, QueueStatus> list(CoordinationCalls calls, String prefix) {
    return calls.byName("queues", "prefix", prefix, QueueStatus::of);
  }

  /** Returns the name of the queue. */
  public String name() {
    return name;
  }

  /**
   * Adds a job to the queue, and returns the id of the job. The id sorts after the ids of all jobs
   * that were committed before this call.
   *
   * @throws IllegalArgumentException if the value has an expiry
   */
  public String add(VarveValue value) {
    return add(value, Duration.ZERO);
  }

  /**
   * Adds a job like {@link #add(VarveValue)}, which is not delivered until {@code delay} has
   * passed.
   */
  public String add(VarveValue value, Duration delay) {
    return calls.run(List.of(addition(value, delay))).jobId(0);
  }

  /**
   * Returns an operation that adds a job to the queue. Use this operation to add a job in the same
   * transaction as other writes.
   *
   * @throws IllegalArgumentException if the value has an expiry
   */
  public VarveOperation addition(VarveValue value) {
    return addition(value, Duration.ZERO);
  }

  /**
   * Returns an operation like {@link #addition(VarveValue)}, whose job is ready {@code delay} after
   * the commit.
   */
  public VarveOperation addition(VarveValue value, Duration delay) {
    return new VarveOperation.Enqueue(name, value, delay, null);
  }

  /**
   * Returns the number of jobs that are ready, running or delayed. Dead letters are not counted.
   */
  public long size() {
    return status().depth();
  }

  /**
   * Opens a consumer with a lease of 15 seconds and the default redelivery policy; see {@link
   * #consumer(Duration, RedeliveryPolicy)}.
   */
  public QueueConsumer consumer() {
    return consumer(Lease.DEFAULT_DURATION);
  }

  /**
   * Opens a consumer with the default redelivery policy; see {@link #consumer(Duration,
   * RedeliveryPolicy)}.
   */
  public QueueConsumer consumer(Duration lease) {
    return consumer(lease, RedeliveryPolicy.DEFAULT);
  }

  /**
   * Opens a consumer that takes jobs from this queue. The caller must close the consumer.
   *
   * @param lease how long a job stays reserved after its consumer has crashed. The lease does not
   *     limit how long the work may take, because the client renews the lease in the background
   * @param policy determines how often, and after which delays, jobs that fail in this consumer are
   *     delivered again
   * @throws IllegalArgumentException if the lease is shorter than 1 second, or longer than 365 days
   * @throws VarveException if the server cannot be reached, or refuses to show this queue. Once it
   *     is open, a consumer waits through outages
   */
  public QueueConsumer consumer(Duration lease, RedeliveryPolicy policy) {
    var consumer = new QueueConsumer(calls, name, Lease.checked(lease), policy);
    QueueStatus unused = status(); // otherwise a wrong address would look like an empty queue
    return consumer;
  }

  /**
   * Removes a job or a dead letter from the queue. If a consumer is working on the job, that
   * consumer loses its lease and can no longer acknowledge the job. The writes that belong to the
   * acknowledgment are therefore not committed.
   *
   * @return false if the queue has no job or dead letter with this id
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public boolean cancel(String id) {
    return change("/v1/queues/cancel", id);
  }

  /**
   * Moves a dead letter back into the queue. The job keeps its id, and its count of failed attempts
   * is reset to zero.
   *
   * @return false if the queue has no dead letter with this id
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public boolean requeue(String id) {
    return change("/v1/queues/requeue", id);
  }

  private boolean change(String path, String id) {
    calls.beforeWrite().run();
    Call call = Call.write("POST", path).json(JsonBody.of("queue", name).and("id", id));
    return calls.transport().send(call).read(json -> ResponseJson.isTrue(json, "done"));
  }

  /**
   * Moves all current dead letters back into the queue, and returns how many were moved. This
   * method is not atomic, because it may use several commits.
   *
   * @throws VarveException if the server refuses a request, or cannot be reached. Some dead letters
   *     may already have been requeued
   */
  public long requeueAll() {
    return changeMany("/v1/queues/requeue-all", JsonBody.of("queue", name), "requeued");
  }

  /**
   * Makes a running job ready again, without counting a failure. Use this method if the consumer is
   * gone and its lease is long. That consumer can no longer acknowledge the job.
   *
   * @return false if the queue has no running job with this id
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public boolean takeBack(String id) {
    return takeBackBy("id", id) > 0;
  }

  /**
   * Takes back all jobs that a caller has claimed, like {@link #takeBack}, and returns their
   * number. This method is not atomic, because it may use several commits.
   *
   * @param callerId the id of the caller, such as {@code token:mailer}
   * @throws VarveException if the server refuses the request, or cannot be reached. Some jobs may
   *     already have been taken back
   */
  public long takeBackFrom(String callerId) {
    return takeBackBy("caller", callerId);
  }

  private long takeBackBy(String field, String value) {
    return changeMany("/v1/queues/take-back", JsonBody.of("queue", name).and(field, value), "jobs");
  }

  /** Returns the number of changed jobs, which the response has in its member {@code count}. */
  private long changeMany(String path, JsonBody body, String count) {
    calls.beforeWrite().run();
    Call call = Call.of("POST", path, Call.Kind.UNKEYED).json(body);
    return calls
        .transport()
        .sendUnkeyed(call, REQUEUE_TIMEOUT)
        .read(json -> ResponseJson.number(json, count));
  }

  /**
   * Returns the number of jobs in each state, and the time since which the next job has been ready.
   *
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public QueueStatus status() {
    return calls
        .byName("queues", "name", name, QueueStatus::of)
        .getOrDefault(name, new QueueStatus(0, 0, 0, 0, null));
  }

  /**
   * Returns the first {@code limit} jobs of the queue, ordered by id, without taking them.
   *
   * @throws IllegalArgumentException if {@code limit} is not between 1 and 1,000
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public List<JobInfo> jobs(int limit) {
    return first(false, limit);
  }

  /**
   * Returns the first {@code limit} dead letters of the queue, ordered by id.
   *
   * @throws IllegalArgumentException if {@code limit} is not between 1 and 1,000
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public List<JobInfo> deadLetters(int limit) {
    return first(true, limit);
  }

  private List<JobInfo> first(boolean dead, int limit) {
    if (limit < 1 || limit > CoordinationCalls.MAX_PAGE_ITEMS) {
      throw new IllegalArgumentException(
          "The limit must be between 1 and 1000, not " + limit + '.');
    }
    return calls.list(
        "/v1/queues/jobs",
        new RequestPaths.Query().add("queue", RequestPaths.percentEncoded(name)).add("dead", dead),
        "jobs",
        limit,
        JobInfo::of);
  }
}
