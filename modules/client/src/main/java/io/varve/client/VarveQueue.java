package io.varve.client;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * A job queue with at-least-once delivery. A job stays in the store until a consumer acknowledges
 * it. If the consumer fails, the job is delivered again. After too many failures, the job becomes a
 * dead letter, which stays in the store until it is requeued or canceled. Instances are immutable
 * and thread-safe.
 *
 * <p>The queue stores its state in keys with the prefix {@code NAME/}, where {@code NAME} is the
 * name of the queue. The caller needs read and write access to that prefix.
 */
public final class VarveQueue {
  /*
   * NAME/_jobs/ID has the value of a job. NAME/_claims/ID is the lease of the consumer that works
   * on the job, and NAME/_deliveries/ID counts these leases. The keys are separate so that renewing
   * a lease does not rewrite the value.
   * docs/reference/locks-and-queues.md describes all keys.
   */

  /** The value of a job's claim key while the job waits for its delay to end. */
  static final String DELAYED = "delayed";

  private static final int MAX_LISTED_JOBS = 1_000;
  private static final int JOBS_PER_REQUEUE = 100;
  private static final int BYTES_PER_REQUEUE = 256 << 10;

  private final ConditionalCalls calls;
  private final String name;

  VarveQueue(HttpTransport transport, String name) {
    this.calls = new ConditionalCalls(transport);
    this.name = ConditionalCalls.checkedName(name);
  }

  /** Returns the name of the queue. */
  public String name() {
    return name;
  }

  /**
   * Adds a job to the queue, and returns the id of the job. The ids sort in the order in which the
   * jobs were committed.
   *
   * @throws IllegalArgumentException if the value has an expiry
   */
  public String add(VarveValue value) {
    calls.transport().beforeWrite();
    Call call = calls.keyed(ConditionalTransaction.of(addition(value)));
    return calls.send(call).results().appended(0).substring(jobPrefix().length());
  }

  /**
   * Returns an operation that adds a job to the queue. Use this operation to add a job in the same
   * transaction as other writes.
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

  /**
   * Returns the number of jobs that are ready, running or delayed. Dead letters are not counted.
   */
  public long size() {
    VarveOperation count = VarveOperation.count(Scan.prefix(jobPrefix()));
    return calls.read(ConditionalTransaction.of(count)).results().count(0);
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
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public QueueConsumer consumer(Duration lease, RedeliveryPolicy policy) {
    return new QueueConsumer(
        calls, this, Lease.checked(lease), policy, ReadyJobs.start(calls.transport(), this));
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
    calls.transport().beforeWrite();
    List<VarveOperation> all =
        new ArrayList<>(
            deletes(jobPrefix() + id, deadPrefix() + id, errorKey(id), claimPrefix() + id));
    all.addAll(deleteCounts(id));
    OperationResults results =
        calls
            .send(calls.keyed(new ConditionalTransaction(List.of(), all, List.of(), null)))
            .results();
    return results.deleted(0) || results.deleted(1);
  }

  /**
   * Moves a dead letter back into the queue. The job keeps its id, and its count of failed attempts
   * is reset to zero.
   *
   * @return false if the queue has no dead letter with this id
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public boolean requeue(String id) {
    calls.transport().beforeWrite();
    return calls
        .reader()
        .get(deadPrefix() + id)
        .filter(letter -> tryRequeue(List.of(letter)))
        .isPresent();
  }

  /**
   * Moves all current dead letters back into the queue, and returns how many were moved. This
   * method is not atomic, because it may use several commits.
   *
   * @throws VarveException if the server refuses a request, or cannot be reached. Some dead letters
   *     may already have been requeued
   */
  public long requeueAll() {
    calls.transport().beforeWrite();
    long requeued = 0;
    long bytes = 0;
    List<VarveEntry> part = new ArrayList<>();
    Iterator<VarveEntry> letters = calls.reader().scan(Scan.prefix(deadPrefix())).iterator();
    while (letters.hasNext()) {
      VarveEntry letter = letters.next();
      part.add(letter);
      bytes += letter.value().length();
      if (!letters.hasNext() || part.size() == JOBS_PER_REQUEUE || bytes > BYTES_PER_REQUEUE) {
        requeued +=
            tryRequeue(part)
                ? part.size()
                : part.stream().filter(each -> tryRequeue(List.of(each))).count();
        part.clear();
        bytes = 0;
      }
    }
    return requeued;
  }

  /**
   * Requeues all of these dead letters atomically. If any of them has changed since it was read,
   * nothing is requeued.
   */
  private boolean tryRequeue(List<VarveEntry> letters) {
    List<VarveCondition> conditions = new ArrayList<>();
    List<VarveOperation> writes = new ArrayList<>();
    for (VarveEntry letter : letters) {
      String id = letter.key().text().substring(deadPrefix().length());
      conditions.add(VarveCondition.unchanged(letter));
      conditions.add(VarveCondition.absent(jobPrefix() + id));
      writes.add(VarveOperation.put(jobPrefix() + id, letter.value()));
      writes.addAll(deletes(deadPrefix() + id, errorKey(id), claimPrefix() + id));
      writes.addAll(deleteCounts(id));
    }
    return calls
        .send(calls.keyed(new ConditionalTransaction(conditions, writes, List.of(), null)))
        .succeeded();
  }

  /**
   * Returns the number of jobs in each state, and the time at which the first job in the queue was
   * added.
   *
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public QueueStatus status() {
    EntryReader reader = calls.reader();
    Map<Boolean, Long> claims =
        reader
            .scan(Scan.prefix(claimPrefix()))
            .collect(Collectors.partitioningBy(VarveQueue::isDelay, Collectors.counting()));
    long depth = reader.count(Scan.prefix(jobPrefix()));
    long delayed = Math.min(depth, claims.getOrDefault(true, 0L));
    long running = Math.min(depth - delayed, claims.getOrDefault(false, 0L));
    Instant oldest =
        reader
            .scan(Scan.prefix(jobPrefix()).pageSize(1))
            .findFirst()
            .map(first -> calls.timeOf(first.key(), first.revision()))
            .orElse(null);
    return new QueueStatus(
        depth - delayed - running,
        running,
        delayed,
        reader.count(Scan.prefix(deadPrefix())),
        oldest);
  }

  private static boolean isDelay(VarveEntry claim) {
    return DELAYED.equals(Utf8.decode(claim.value().array()));
  }

  /**
   * Returns the first {@code limit} jobs of the queue, ordered by id, without taking them.
   *
   * @throws IllegalArgumentException if {@code limit} is not between 1 and 1,000
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public List<JobInfo> jobs(int limit) {
    Map<String, VarveValue> jobs = first(jobPrefix(), limit);
    Map<String, VarveEntry> found =
        calls
            .reader()
            .getAll(
                jobs.keySet().stream()
                    .flatMap(id -> Stream.of(claimPrefix() + id, attemptsKey(id)))
                    .toList());
    List<JobInfo> result = new ArrayList<>();
    jobs.forEach(
        (id, value) -> {
          JobAttempts past = JobAttempts.of(Optional.ofNullable(found.get(attemptsKey(id))));
          VarveEntry claim = found.get(claimPrefix() + id);
          JobInfo.State state = claim == null ? JobInfo.State.READY : JobInfo.State.RUNNING;
          Instant due = null;
          if (claim != null && isDelay(claim)) {
            state = JobInfo.State.DELAYED;
            due = claim.value().expiresAt().orElse(null);
          }
          result.add(new JobInfo(id, value, state, past.failures(), past.error(), due));
        });
    return List.copyOf(result);
  }

  /**
   * Returns the first {@code limit} dead letters of the queue, ordered by id.
   *
   * @throws IllegalArgumentException if {@code limit} is not between 1 and 1,000
   * @throws VarveException if the server refuses the request, or cannot be reached
   */
  public List<JobInfo> deadLetters(int limit) {
    Map<String, VarveValue> letters = first(deadPrefix(), limit);
    Map<String, VarveEntry> errors =
        calls.reader().getAll(letters.keySet().stream().map(this::errorKey).toList());
    List<JobInfo> result = new ArrayList<>();
    letters.forEach(
        (id, value) -> {
          JsonNode why = JobAttempts.json(Optional.ofNullable(errors.get(errorKey(id))));
          Instant time = why.path("time").stringValueOpt().map(Instant::parse).orElse(null);
          result.add(
              new JobInfo(
                  id,
                  value,
                  JobInfo.State.DEAD,
                  why.path("attempts").asLong(0),
                  why.path("error").stringValue(null),
                  time));
        });
    return List.copyOf(result);
  }

  /** Returns the first values below a prefix by their ids. */
  private Map<String, VarveValue> first(String prefix, int limit) {
    if (limit < 1 || limit > MAX_LISTED_JOBS) {
      throw new IllegalArgumentException(
          "The limit must be between 1 and 1000, not " + limit + '.');
    }
    Map<String, VarveValue> values = new LinkedHashMap<>();
    calls
        .reader()
        .scan(Scan.prefix(prefix).pageSize(limit))
        .limit(limit)
        .forEach(entry -> values.put(entry.key().text().substring(prefix.length()), entry.value()));
    return values;
  }

  List<VarveOperation> deleteCounts(String id) {
    return deletes(deliveriesPrefix() + id, attemptsKey(id));
  }

  static List<VarveOperation> deletes(String... keys) {
    return Stream.of(keys).<VarveOperation>map(VarveOperation::delete).toList();
  }

  String attemptsKey(String id) {
    return deliveriesPrefix() + id + "/attempts";
  }

  String deadPrefix() {
    return prefix() + "dead/";
  }

  String errorKey(String id) {
    return prefix() + "errors/" + id;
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
