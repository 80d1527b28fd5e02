package io.varve.txn.coordination;

import io.varve.backpressure.WriteAdmission;
import io.varve.clock.ClockGap;
import io.varve.model.Key;
import io.varve.model.status.StoreState;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.coordination.Job;
import io.varve.mvcc.coordination.JobId;
import io.varve.mvcc.coordination.JobState;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.mvcc.coordination.RowKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/** The locks and queues of one open store (see docs/design.md). Thread-safe. */
public final class Coordinator {

  private static final int SWEPT_PER_COMMIT = 250;

  private final MvccStore store;
  private final DraftRunner drafts;
  private final JobRows jobs;
  private final Queues queues;
  private final Locks locks;
  private final AtomicReference<JobId> lastId = new AtomicReference<>(new JobId(0, 0));

  /**
   * Creates the coordinator, which reads nothing until its first call.
   *
   * @param committer commits rows alone, and waits until they are visible
   * @param timeout how long a call waits for the commits of other calls
   * @param nanoTime the clock of the leases
   */
  public Coordinator(
      MvccStore store,
      Consumer<CoordinationCommit> committer,
      Duration timeout,
      LongSupplier nanoTime) {
    this.store = store;
    this.drafts = new DraftRunner(store, committer, timeout, nanoTime);
    this.jobs = new JobRows(store.coordination(), drafts.leases(), drafts.lines());
    this.queues = new Queues(store.coordination(), store.commitTimes(), drafts, jobs);
    this.locks = new Locks(store, drafts);
  }

  public Queues queues() {
    return queues;
  }

  public Locks locks() {
    return locks;
  }

  /** Whether this node serves locks and queues, because its store takes writes. */
  public boolean isServing() {
    return store.state() == StoreState.OPEN;
  }

  /**
   * Returns an id that no committed job has, because each job is committed above the revision of
   * its id.
   */
  public JobId newJobId() {
    long revision = store.lastAssigned().value();
    return lastId.updateAndGet(
        last ->
            revision > last.revision()
                ? new JobId(revision, 0)
                : new JobId(last.revision(), last.number() + 1));
  }

  /** Whether a step would succeed now. */
  public boolean isPossible(CoordinationStep step) {
    boolean isPossible = drafts.read(draft -> apply(draft, step));
    if (!isPossible) {
      drafts.awaitVisible();
    }
    return isPossible;
  }

  /**
   * Returns the steps as a part of a commit. {@code refused} receives a step that is no longer
   * possible.
   */
  public CoordinationCommit commitOf(
      Collection<CoordinationStep> steps, Consumer<CoordinationStep> refused) {
    List<CoordinationStep> added =
        steps.stream().filter(CoordinationStep.Add.class::isInstance).toList();
    var demand =
        new WriteAdmission.Coordination(
            added.stream().mapToLong(CoordinationStep::bytes).sum(),
            steps.stream().anyMatch(CoordinationStep.Acknowledge.class::isInstance),
            added.stream().map(step -> step.name().key()).toList());
    return drafts.part(
        demand,
        draft -> {
          for (CoordinationStep step : steps) {
            if (!apply(draft, step)) {
              refused.accept(step);
              return false;
            }
          }
          return true;
        });
  }

  private boolean apply(Draft draft, CoordinationStep step) {
    return switch (step) {
      case CoordinationStep.Add(JobId id, NewJob job) -> {
        jobs.add(draft, id, job);
        yield true;
      }
      case CoordinationStep.Acknowledge(ResourceName queue, Receipt receipt) ->
          remove(draft, jobs.claimed(draft, queue, receipt));
      case CoordinationStep.Cancel(ResourceName queue, JobId id, boolean onlyIfDead) ->
          remove(
              draft,
              Stream.of(JobState.values())
                  .filter(state -> !onlyIfDead || state == JobState.DEAD)
                  .flatMap(state -> JobRows.find(draft, state, queue, id).stream())
                  .findAny());
      case CoordinationStep.Requeue(ResourceName queue, JobId id) ->
          JobRows.find(draft, JobState.DEAD, queue, id)
              .map(job -> jobs.move(draft, job, JobState.READY, Job.Attempts.NONE))
              .isPresent();
      case CoordinationStep.Fence(ResourceName lock, long token) ->
          drafts.leases().find(RowKeys.lock(lock), token) != null;
    };
  }

  private boolean remove(Draft draft, Optional<Job> found) {
    found.ifPresent(job -> jobs.remove(draft, job));
    return found.isPresent();
  }

  /**
   * Ends the expired leases and the delays that are over. Does nothing unless this node {@linkplain
   * #isServing serves}, and commits nothing if nothing is due. Throws the errors of a commit.
   */
  public void sweep() {
    boolean mayHaveMore = isServing();
    while (mayHaveMore) {
      mayHaveMore = drafts.commit(this::sweepSome);
    }
  }

  private boolean sweepSome(Draft draft) {
    drafts.lines().dropAbandoned();
    for (Key row : drafts.leases().expired(SWEPT_PER_COMMIT)) {
      if (row.startsWith(RowKeys.LOCKS)) {
        locks.free(draft, row);
      } else {
        jobs.abandon(draft, row);
      }
    }
    jobs.endDelays(draft, SWEPT_PER_COMMIT, ClockGap.brief(store.clock()));
    return !draft.isEmpty();
  }
}
