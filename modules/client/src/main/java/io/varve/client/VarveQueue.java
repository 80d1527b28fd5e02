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
 * A queue of jobs with at-least-once delivery. A job stays in the store until a consumer
 * acknowledges it, and is delivered again if that consumer fails. After too many failures it
 * becomes a dead letter, which stays until it is requeued or canceled. Immutable; any number of
 * threads may share one.
 *
 * <p>Its keys are below its name and a slash, so the caller must be allowed to read and write
 * there.
 */
public final class VarveQueue {
  /*
   * NAME/_jobs/ID has the value. NAME/_claims/ID is the lease of the consumer that works on it, and
   * NAME/_deliveries/ID counts such leases. The value is written once, however often the lease is.
   * docs/reference/locks-and-queues.md describes all keys.
   */

  /** The value of the claim of a job that waits for the end of a delay. */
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

  /** Counts the jobs that are ready, running or delayed. Dead letters do not count. */
  public long size() {
    VarveOperation count = VarveOperation.count(Scan.prefix(jobPrefix()));
    return calls.read(ConditionalTransaction.of(count)).results().count(0);
  }

  /** Opens a consumer with a lease of 15 s; see {@link #consumer(Duration)}. */
  public QueueConsumer consumer() {
    return consumer(Lease.DEFAULT_DURATION);
  }

  /**
   * Opens a consumer with the default policy; see {@link #consumer(Duration, RedeliveryPolicy)}.
   */
  public QueueConsumer consumer(Duration lease) {
    return consumer(lease, RedeliveryPolicy.DEFAULT);
  }

  /**
   * Opens a consumer, which the caller must close.
   *
   * @param lease how long a job waits for a consumer that has died. It is renewed in the
   *     background, so it does not limit the time for the work
   * @param policy what happens to the jobs that fail in this consumer
   * @throws IllegalArgumentException if the lease is shorter than a second, or longer than a year
   * @throws VarveException if the server refuses, or cannot be reached
   */
  public QueueConsumer consumer(Duration lease, RedeliveryPolicy policy) {
    return new QueueConsumer(
        calls, this, Lease.checked(lease), policy, ReadyJobs.start(calls.transport(), this));
  }

  /**
   * Removes a job or a dead letter. If a consumer works on the job, it loses its lease and cannot
   * acknowledge, so its writes are not committed.
   *
   * @return false if the queue has no job or dead letter with this id
   * @throws VarveException if the server refuses, or cannot be reached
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
   * Makes a dead letter a job again, with the same id and with all its attempts.
   *
   * @return false if the queue has no dead letter with this id
   * @throws VarveException if the server refuses, or cannot be reached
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
   * Requeues the dead letters that exist now, in several commits, and returns their number.
   *
   * @throws VarveException if the server refuses, or cannot be reached; some may be requeued then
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

  /** Requeues all of these dead letters, or none if one has changed since it was read. */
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
   * Counts the jobs by their state, and reads the age of the first one.
   *
   * @throws VarveException if the server refuses, or cannot be reached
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
   * Reads the first jobs, in the order of their ids.
   *
   * @throws IllegalArgumentException if {@code limit} is not from 1 to 1,000
   * @throws VarveException if the server refuses, or cannot be reached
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

  /** Reads the first dead letters; otherwise behaves like {@link #jobs}. */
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
      throw new IllegalArgumentException("The limit must be from 1 to 1000, not " + limit + '.');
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
