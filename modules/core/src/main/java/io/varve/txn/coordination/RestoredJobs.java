package io.varve.txn.coordination;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.mvcc.coordination.CoordinationTable;
import io.varve.mvcc.coordination.Job;
import io.varve.mvcc.coordination.JobState;
import io.varve.mvcc.coordination.ResourceName;
import io.varve.mvcc.coordination.RowKeys;
import io.varve.mvcc.erasure.ErasureLedger;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Keeps erased jobs from the workers of a restored store, before that store is opened. Jobs have no
 * versions, so the ledger cannot tell an erased job from a job that the erasure has spared. Both
 * become dead letters, which are neither delivered nor lost. Used by one thread.
 */
public final class RestoredJobs {
  private static final int JOBS_PER_INGESTION = 10_000;
  private static final int MAX_LISTED = 1_000;
  private static final String REASON =
      "A restore has brought this job back, and it may have been erased.";

  private final CoordinationTable table;
  private final long timeMs;

  /** Works on the rows of the restored store in {@code table}, at {@code timeMs} since 1970. */
  public RestoredJobs(CoordinationTable table, long timeMs) {
    this.table = table;
    this.timeMs = timeMs;
  }

  /**
   * Makes a dead letter of each job that an erasure after the restored moment may have removed.
   * Returns the names of the queues with such jobs.
   */
  public SortedSet<String> deadLetterPossiblyErased(List<ErasureLedger.Known> later) {
    SortedSet<String> names = new TreeSet<>();
    for (ErasureLedger.Known erasure : later) {
      KeyRange queues = RowKeys.named(RowKeys.QUEUES, erasure.range());
      for (Key row : table.scan(queues, Integer.MAX_VALUE).keySet()) {
        ResourceName queue = RowKeys.nameOf(row);
        for (JobState state : JobState.values()) {
          if (deadLetter(erasure, queue, state)) {
            names.add(queue.text());
          }
        }
      }
    }
    return names;
  }

  /**
   * Returns the first dead letter of each queue in {@code table} that a lost erasure may have
   * removed. Reads only the first dead letters of a queue, because restored jobs have the lowest
   * ids.
   */
  public static List<Job> possiblyErased(CoordinationTable table, ErasureLedger.Known erasure) {
    return table.scan(RowKeys.named(RowKeys.QUEUES, erasure.range()), MAX_LISTED).keySet().stream()
        .map(row -> KeyRange.prefix(RowKeys.jobs(JobState.DEAD, RowKeys.nameOf(row))))
        .flatMap(
            dead ->
                table.scan(dead, MAX_LISTED).entrySet().stream()
                    .map(row -> Job.decode(JobState.DEAD, row.getKey(), row.getValue()))
                    .filter(job -> erasure.follows(job.id().revision()))
                    .limit(1))
        .toList();
  }

  /** Returns whether the queue had a job in this state that the erasure may have removed. */
  private boolean deadLetter(ErasureLedger.Known erasure, ResourceName queue, JobState state) {
    boolean hasFound = false;
    KeyRange rest = KeyRange.prefix(RowKeys.jobs(state, queue));
    while (true) {
      NavigableMap<Key, Value> page = table.scan(rest, JOBS_PER_INGESTION);
      if (page.isEmpty()) {
        return hasFound;
      }
      List<Job> doubtful =
          page.entrySet().stream()
              .map(row -> Job.decode(state, row.getKey(), row.getValue()))
              .filter(job -> erasure.follows(job.id().revision()))
              .toList();
      hasFound |= !doubtful.isEmpty();
      if (state != JobState.DEAD && !doubtful.isEmpty()) {
        var draft = new Draft(table, timeMs, 0);
        doubtful.forEach(job -> JobRows.deadLetterInClosedStore(draft, job, reason(job)));
        table.ingest(draft.rows());
      }
      rest = rest.after(page.lastKey(), false);
    }
  }

  /** A dead letter has no due time, so the reason keeps it. */
  private static String reason(Job job) {
    return job.state() == JobState.DELAYED
        ? REASON + " It was delayed until " + Instant.ofEpochMilli(job.timeMs()) + "."
        : REASON;
  }
}
