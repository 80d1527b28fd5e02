package io.varve.txn.coordination;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.clock.ClockGap;
import io.varve.log.codec.FieldWriter;
import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.coordination.Job;
import io.varve.mvcc.coordination.JobId;
import io.varve.mvcc.coordination.JobState;
import io.varve.mvcc.coordination.QueueCounts;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.mvcc.coordination.RowKeys;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Moves jobs between their states, and keeps all their rows in step. Used under the coordination
 * lock.
 */
final class JobRows {

  /** A job that crashes its workers reports no failure, so expired leases are limited too. */
  static final int MAX_ABANDONED = 20;

  private final CoordinationTable table;
  private final HeadCache heads;
  private final Leases leases;
  private final WaitLines lines;

  JobRows(CoordinationTable table, Leases leases, WaitLines lines) {
    this.table = table;
    this.heads = new HeadCache(table);
    this.leases = leases;
    this.lines = lines;
  }

  static Optional<Job> find(Draft draft, JobState state, ResourceName queue, JobId id) {
    Key key = RowKeys.job(state, queue, id);
    return Optional.ofNullable(draft.get(key)).map(row -> Job.decode(state, key, row));
  }

  /** Returns the job that another of its rows, such as its lease, shows to be in {@code state}. */
  static Job of(Draft draft, JobState state, Key row) {
    return find(draft, state, RowKeys.queueOf(row), RowKeys.idOf(row))
        .orElseThrow(
            () ->
                StoreErrors.corrupted(
                    "the rows of job " + RowKeys.idOf(row) + " contradict each other.", null));
  }

  /** Returns the job of a receipt that is still valid. */
  Optional<Job> claimed(Draft draft, ResourceName queue, Receipt receipt) {
    return leases.find(RowKeys.claim(queue, receipt.job()), receipt.token()) == null
        ? Optional.empty()
        : find(draft, JobState.RUNNING, queue, receipt.job());
  }

  /** Returns the first jobs in a state. The draft must not have moved any of them. */
  List<Job> first(Draft draft, JobState state, ResourceName queue, int limit) {
    return heads.first(RowKeys.jobs(state, queue), limit).stream()
        .map(row -> of(draft, state, row))
        .toList();
  }

  void add(Draft draft, JobId id, NewJob added) {
    Job job =
        new Job(
            added.queue(),
            id,
            JobState.READY,
            draft.timeMs(),
            added.value().length(),
            Job.Attempts.NONE);
    String error = added.deadLetter();
    draft.put(RowKeys.value(job), added.value());
    enter(
        draft,
        error == null
            ? waiting(draft, job, added.delay().toMillis(), job.attempts())
            : job.with(JobState.DEAD, draft.timeMs(), job.attempts().plusFailure(error)));
  }

  void remove(Draft draft, Job job) {
    leave(draft, job);
    draft.delete(RowKeys.value(job));
  }

  /** Moves a job to a state other than {@code DELAYED}, and returns the moved job. */
  @CanIgnoreReturnValue
  Job move(Draft draft, Job job, JobState state, Job.Attempts attempts) {
    return replace(draft, job, job.with(state, draft.timeMs(), attempts));
  }

  /** Makes a job ready after a delay, which may be 0, and returns the moved job. */
  Job redeliver(Draft draft, Job job, long delayMs, Job.Attempts attempts) {
    return replace(draft, job, waiting(draft, job, delayMs, attempts));
  }

  private static Job waiting(Draft draft, Job job, long delayMs, Job.Attempts attempts) {
    return job.with(
        delayMs == 0 ? JobState.READY : JobState.DELAYED, draft.timeMs() + delayMs, attempts);
  }

  /** Ends a claim whose lease has expired. */
  void abandon(Draft draft, Key claim) {
    Job job = of(draft, JobState.RUNNING, claim);
    Job.Attempts attempts = job.attempts().plusAbandoned();
    if (attempts.abandoned() < MAX_ABANDONED) {
      move(draft, job, JobState.READY, attempts);
    } else {
      move(
          draft,
          job,
          JobState.DEAD,
          attempts.plusFailure(
              "The worker died or lost its lease in " + MAX_ABANDONED + " deliveries."));
    }
  }

  /** Makes up to {@code limit} jobs ready whose delay has ended. */
  void endDelays(Draft draft, int limit, ClockGap gap) {
    Set<Key> timers = new LinkedHashSet<>(heads.first(RowKeys.TIMERS, limit));
    if (!gap.equals(ClockGap.NONE)) { // the jobs in the gap must not hold up later jobs
      timers.addAll(table.scan(RowKeys.timersAfter(gap.untilMs()), limit).keySet());
    }
    for (Key timer : timers) {
      if (gap.isDue(RowKeys.dueMsOf(timer), draft.timeMs())) {
        Job job = of(draft, JobState.DELAYED, timer);
        move(draft, job, JobState.READY, job.attempts());
      }
    }
  }

  /** Makes a dead letter of a job of a store that is not open, and so has no state in the heap. */
  static void deadLetterInClosedStore(Draft draft, Job job, String error) {
    draft.delete(job.key());
    count(draft, job, -1);
    if (job.state() == JobState.DELAYED) {
      draft.delete(RowKeys.timer(job));
    } else if (job.state() == JobState.RUNNING) {
      draft.delete(RowKeys.claim(job.queue(), job.id()));
    }
    Job dead = job.with(JobState.DEAD, draft.timeMs(), job.attempts().plusFailure(error));
    draft.put(dead.key(), dead.encode());
    count(draft, dead, 1);
  }

  private Job replace(Draft draft, Job job, Job next) {
    leave(draft, job);
    enter(draft, next);
    return next;
  }

  private void enter(Draft draft, Job job) {
    put(draft, RowKeys.jobs(job.state(), job.queue()), job.key(), job.encode());
    count(draft, job, 1);
    if (job.state() == JobState.DELAYED) {
      put(draft, RowKeys.TIMERS, RowKeys.timer(job), new FieldWriter());
    } else if (job.state() == JobState.READY) {
      draft.whenOrdered(() -> lines.wakeOne(RowKeys.queue(job.queue())));
    }
  }

  private void leave(Draft draft, Job job) {
    delete(draft, RowKeys.jobs(job.state(), job.queue()), job.key());
    count(draft, job, -1);
    if (job.state() == JobState.DELAYED) {
      delete(draft, RowKeys.TIMERS, RowKeys.timer(job));
    } else if (job.state() == JobState.RUNNING) {
      leases.end(draft, RowKeys.claim(job.queue(), job.id()));
    }
  }

  private void put(Draft draft, Key prefix, Key row, FieldWriter fields) {
    draft.put(row, fields);
    draft.whenOrdered(() -> heads.added(prefix, row));
  }

  private void delete(Draft draft, Key prefix, Key row) {
    draft.delete(row);
    draft.whenOrdered(() -> heads.removed(prefix, row));
  }

  private static void count(Draft draft, Job job, int change) {
    Key row = RowKeys.queue(job.queue());
    QueueCounts counts = QueueCounts.decode(draft.get(row)).plus(job.state(), change);
    if (counts.equals(QueueCounts.ZERO)) {
      draft.delete(row);
    } else {
      draft.put(row, counts.encode());
    }
  }
}
