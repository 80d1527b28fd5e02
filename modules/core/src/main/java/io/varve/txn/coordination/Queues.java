package io.varve.txn.coordination;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.mvcc.coordination.CoordinationErrors;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.coordination.Job;
import io.varve.mvcc.coordination.JobId;
import io.varve.mvcc.coordination.JobState;
import io.varve.mvcc.coordination.QueueCounts;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.mvcc.coordination.RowKeys;
import io.varve.mvcc.read.CommitTimes;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The calls on queues that are not {@linkplain CoordinationStep steps of a transaction}. All calls
 * need the leader, and throw the errors of a commit. Thread-safe.
 */
public final class Queues {

  private static final int JOBS_FOR_AGE = 1_000;
  private static final int JOBS_PER_COMMIT = 250;

  private final CoordinationTable table;
  private final CommitTimes times;
  private final DraftRunner drafts;
  private final JobRows jobs;

  /** A job that a worker has claimed. */
  public record Claim(Job job, Receipt receipt) {}

  /**
   * The state of a queue.
   *
   * @param oldest since when the oldest of the next jobs has been ready; null if no job is ready
   */
  public record Status(ResourceName name, QueueCounts counts, @Nullable Instant oldest) {}

  Queues(CoordinationTable table, CommitTimes times, DraftRunner drafts, JobRows jobs) {
    this.table = table;
    this.times = times;
    this.drafts = drafts;
    this.jobs = jobs;
  }

  /**
   * Claims up to {@code limit} ready jobs, in the order of their ids, as far as they fit into the
   * share of the caller. Returns null if no job is ready within the wait of the request.
   *
   * @param maxBytes the bytes of values after which no further job is claimed
   * @param reserve receives the bytes of the values before the commit, and may throw
   */
  public @Nullable Granted<List<Claim>> claim(
      LeaseRequest request, int limit, long maxBytes, LongConsumer reserve) {
    return drafts.await(
        RowKeys.queue(request.name()),
        request,
        false,
        draft -> {
          List<Job> claimed = claimedBy(draft, request.name(), request.id());
          if (claimed.isEmpty()) {
            int room = drafts.leases().roomFor(request, limit);
            claimed =
                upTo(maxBytes, jobs.first(draft, JobState.READY, request.name(), room)).stream()
                    .map(
                        job ->
                            jobs.move(
                                draft, job, JobState.RUNNING, job.attempts().plusDeliveries(1)))
                    .toList();
          }
          reserve.accept(claimed.stream().mapToLong(Job::valueBytes).sum());
          return claimed.isEmpty()
              ? Optional.empty()
              : Optional.of(claimed.stream().map(job -> grant(draft, job, request)).toList());
        });
  }

  private Claim grant(Draft draft, Job job, LeaseRequest request) {
    long token = drafts.leases().grant(draft, RowKeys.claim(job.queue(), job.id()), request);
    return new Claim(job, new Receipt(job.id(), token));
  }

  private List<Job> claimedBy(Draft draft, ResourceName queue, String requestId) {
    return drafts.leases().claimsOf(queue, requestId).stream()
        .map(held -> JobRows.of(draft, JobState.RUNNING, held.row()))
        .toList();
  }

  /** Returns the first jobs, up to the job with which their values reach {@code maxBytes}. */
  public static List<Job> upTo(long maxBytes, List<Job> all) {
    int count = 0;
    for (long bytes = 0; count < all.size() && bytes < maxBytes; count++) {
      bytes += all.get(count).valueBytes();
    }
    return all.subList(0, count);
  }

  /** Reads the value of a job; null if the job has been removed meanwhile. */
  public @Nullable Value valueOf(Job job) {
    return table.get(RowKeys.value(job));
  }

  /**
   * Starts the lease of a claim anew, with a new duration unless that is null. Throws {@code
   * JOB_LOST}.
   */
  public void renew(ResourceName queue, Receipt receipt, @Nullable Duration lease) {
    Key row = RowKeys.claim(queue, receipt.job());
    if (!drafts.renew(row, receipt.token(), lease)) {
      throw CoordinationErrors.jobLost(queue, receipt.job());
    }
  }

  /** Ends a claim with a failure, and returns the new state of the job. Throws {@code JOB_LOST}. */
  public JobState fail(ResourceName queue, Receipt receipt, String error, Redelivery policy) {
    return endClaim(
        queue,
        receipt,
        (draft, job) -> {
          Job.Attempts attempts = job.attempts().plusFailure(error);
          return attempts.failures() >= policy.maxAttempts()
              ? jobs.move(draft, job, JobState.DEAD, attempts)
              : jobs.redeliver(draft, job, policy.delayMs(attempts.failures()), attempts);
        });
  }

  /**
   * Ends a claim without a failure. The job is ready after {@code delay}. Throws {@code JOB_LOST}.
   */
  public void release(ResourceName queue, Receipt receipt, Duration delay, boolean isUndelivered) {
    var _ =
        endClaim(
            queue,
            receipt,
            (draft, job) ->
                jobs.redeliver(
                    draft,
                    job,
                    delay.toMillis(),
                    job.attempts().plusDeliveries(isUndelivered ? -1 : 0)));
  }

  private JobState endClaim(ResourceName queue, Receipt receipt, BiFunction<Draft, Job, Job> end) {
    return drafts
        .commit(draft -> jobs.claimed(draft, queue, receipt).map(job -> end.apply(draft, job)))
        .orElseThrow(() -> CoordinationErrors.jobLost(queue, receipt.job()))
        .state();
  }

  /** Ends the wait of a request, and undoes its claims. Returns whether it had any. */
  public boolean withdraw(ResourceName queue, String requestId) {
    return drafts.commit(
        draft -> {
          drafts.lines().withdraw(RowKeys.queue(queue), requestId);
          for (Job job : claimedBy(draft, queue, requestId)) {
            jobs.move(draft, job, JobState.READY, job.attempts().plusDeliveries(-1));
          }
          return !draft.isEmpty();
        });
  }

  /**
   * Ends the claim of a job without its receipt, and without a failure. Returns whether the job was
   * running.
   */
  public boolean takeBack(ResourceName queue, JobId id) {
    return drafts.commit(
        draft ->
            JobRows.find(draft, JobState.RUNNING, queue, id)
                .map(job -> jobs.move(draft, job, JobState.READY, job.attempts()))
                .isPresent());
  }

  /** Ends all claims of a caller in a queue, in several commits. Returns their number. */
  public long takeBackAll(ResourceName queue, String callerId) {
    var count = new AtomicLong();
    var _ =
        forEach(
            queue,
            Set.of(JobState.RUNNING),
            (draft, job) -> {
              Leases.Held held = drafts.leases().find(RowKeys.claim(queue, job.id()));
              if (held != null && held.lease().callerId().equals(callerId)) {
                jobs.move(draft, job, JobState.READY, job.attempts());
                draft.whenOrdered(count::incrementAndGet);
              }
            });
    return count.get();
  }

  /** Makes the dead letters ready, in several commits, and returns their number. */
  public long requeueAll(ResourceName queue) {
    return forEach(
        queue,
        Set.of(JobState.DEAD),
        (draft, job) -> jobs.move(draft, job, JobState.READY, Job.Attempts.NONE));
  }

  /**
   * Removes all jobs of the queues whose names lie in a range, in several commits. Returns their
   * number.
   */
  public long purge(KeyRange names) {
    long removed = 0;
    KeyRange rest = names;
    for (List<Status> next = list(rest, 1); !next.isEmpty(); next = list(rest, 1)) {
      ResourceName queue = next.getFirst().name;
      removed += forEach(queue, EnumSet.allOf(JobState.class), jobs::remove);
      rest = rest.after(queue.key(), false);
    }
    return removed;
  }

  /** Visits each job once, in the order of ids, until a page is not full. Returns their number. */
  private long forEach(ResourceName queue, Set<JobState> states, BiConsumer<Draft, Job> change) {
    long count = 0;
    List<Job> page = List.of();
    do {
      JobId after = page.isEmpty() ? null : page.getLast().id();
      page =
          drafts.commit(
              draft -> {
                List<Job> found = scan(queue, states, after, JOBS_PER_COMMIT);
                found.forEach(job -> change.accept(draft, job));
                return found;
              });
      count += page.size();
    } while (page.size() == JOBS_PER_COMMIT);
    return count;
  }

  /**
   * Returns the first jobs in these states whose ids are above {@code after}. A job that changes
   * its state meanwhile may be missing.
   */
  public List<Job> jobs(
      ResourceName queue, Set<JobState> states, @Nullable JobId after, int limit) {
    List<Job> found = scan(queue, states, after, limit);
    drafts.awaitVisible();
    return found;
  }

  private List<Job> scan(
      ResourceName queue, Set<JobState> states, @Nullable JobId after, int limit) {
    Map<JobId, Job> found = new TreeMap<>();
    for (JobState state : states) {
      KeyRange all = KeyRange.prefix(RowKeys.jobs(state, queue));
      table
          .scan(after == null ? all : all.after(RowKeys.job(state, queue, after), false), limit)
          .forEach((key, row) -> found.put(RowKeys.idOf(key), Job.decode(state, key, row)));
    }
    return found.values().stream().limit(limit).toList();
  }

  /** Returns the first queues that have a job or a dead letter, and whose names lie in a range. */
  public List<Status> list(KeyRange names, int limit) {
    List<Status> found =
        table.scan(RowKeys.named(RowKeys.QUEUES, names), limit).keySet().stream()
            .map(row -> status(RowKeys.nameOf(row)))
            .toList();
    drafts.awaitVisible();
    return found;
  }

  private Status status(ResourceName queue) {
    record Front(QueueCounts counts, List<Job> first) {}
    Front front =
        drafts.read(
            draft -> {
              QueueCounts counts = QueueCounts.decode(draft.get(RowKeys.queue(queue)));
              return new Front(
                  counts,
                  counts.ready() == 0 ? List.of() : jobs.first(draft, JobState.READY, queue, 1));
            });
    return new Status(
        queue,
        front.counts,
        front.first.isEmpty()
            ? null
            : oldestFrom(front.first.getFirst(), Math.min(front.counts.ready(), JOBS_FOR_AGE)));
  }

  /**
   * Returns since when the oldest of so many ready jobs has waited. A job that has returned to the
   * front has waited less than the jobs behind it. But no job is older than the commit that follows
   * the revision of its id, so the search usually ends at the first job.
   */
  private Instant oldestFrom(Job first, long count) {
    long oldestMs = first.timeMs();
    JobId last = first.id();
    for (int read = 1;
        read < count && oldestMs > times.timeOf(last.revision() + 1).toEpochMilli();
        read *= 2) {
      for (Job job :
          scan(first.queue(), Set.of(JobState.READY), last, (int) Math.min(read, count - read))) {
        oldestMs = Math.min(oldestMs, job.timeMs());
        last = job.id();
      }
    }
    return Instant.ofEpochMilli(oldestMs);
  }
}
