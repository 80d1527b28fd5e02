package io.varve.mvcc.prune;

import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.mvcc.index.FirstKeys;
import io.varve.mvcc.index.IndexReader;
import io.varve.storage.StorageBatch;
import java.util.List;

/**
 * Evaluates the keys that the oldest pending flushes wrote to one range, in pages of consecutive
 * keys. A key that many flushes wrote is evaluated once, and the removals of a page share a file.
 * The flushes stay pending until the last page, so a restart repeats the batch. Used by one
 * maintenance thread.
 */
final class PruneBatch {

  /** Heap that a candidate takes beside the bytes of its key. */
  private static final int OVERHEAD_BYTES = 128;

  /**
   * Each page reads a part of the change index for each flush. The bytes of a batch are not
   * limited, because each further batch would seek the same busy keys again.
   */
  private static final int MAX_FLUSHES = 1_024;

  private final PruneProgress pruneProgress;
  private final RangeProgress progress;
  private final PruneRule rule;

  /** The flushes that end at or below the cutoff. */
  private final List<PendingFlush> due;

  private int taken;
  private long after = Long.MAX_VALUE;
  private long upTo;
  private boolean isFull;
  private long retainedBytes;
  private KeyRange rest;

  PruneBatch(PruneProgress pruneProgress, RangeProgress progress, PruneRule rule) {
    this.pruneProgress = pruneProgress;
    this.progress = progress;
    this.rule = rule;
    this.rest = progress.range;
    this.due =
        pruneProgress.flushes(progress.id, progress.position, this::take).stream()
            .filter(flush -> flush.last() <= rule.cutoff().highest())
            .toList();
  }

  private boolean take(PendingFlush flush) {
    if (flush.first() > rule.cutoff().highest()) {
      return false;
    }
    isFull = flush.last() > upTo && taken >= MAX_FLUSHES;
    if (isFull) {
      return false;
    }
    after = Math.min(after, flush.first() - 1);
    upTo = flush.last();
    taken++;
    return true;
  }

  /** Whether a later rule removes all that this batch removes. */
  boolean isAllowedBy(PruneRule later) {
    return later.keepVersions() == rule.keepVersions()
        && later.cutoff().byAge() >= rule.cutoff().byAge()
        && later.cutoff().bySize() >= rule.cutoff().bySize();
  }

  /** Whether this batch has all flushes that are due by a rule. */
  boolean isLastOf(PruneRule now) {
    return !isFull && rule.equals(now);
  }

  /** Returns whether there is another page. */
  boolean evaluateNextPage(PruneStep step, PruneRun run) {
    if (upTo == 0) {
      return false;
    }
    PruneStep.KeyPage page = candidates(step, run);
    long dueTo = due.isEmpty() ? 0 : due.getLast().last();
    var count = new PruneStep.Count(progress.position, after, dueTo);
    var task = new PruneStep.Task(progress.range, rule, Revision.MAX_VALUE, count, false);
    var held = new HeldKeyTable.Update(step.storage(), List.of(), run);
    retainedBytes += step.run(page.keys(), task, run, held::add).retainedBytes();
    StorageBatch rows = held.finish(new StorageBatch());
    if (page.rest() != null) {
      rows.writeTo(step.storage());
      rest = page.rest();
      return true;
    }
    due.forEach(flush -> flush.delete(rows));
    pruneProgress.update(
        progress.id,
        rows,
        now -> {
          now.addRetained(retainedBytes);
          now.consume(dueTo, due.stream().mapToLong(PendingFlush::bytes).sum(), rule.cutoff());
        });
    return false;
  }

  /** Until the change index covers the flushes of an older store, all keys are candidates. */
  private PruneStep.KeyPage candidates(PruneStep step, PruneRun run) {
    var keys =
        new FirstKeys(
            rest,
            false,
            (count, bytes) ->
                PrunePlan.fillsStep(count, bytes)
                    && bytes + (long) count * OVERHEAD_BYTES >= step.maxHeapBytes());
    try (IndexReader index = IndexReader.open(step.storage())) {
      if (index.coveredAfter() > after) {
        return step.firstKeys(rest);
      }
      for (long position = after; position < upTo; run.yieldToFlush()) {
        position = index.collectNextRun(position, upTo, keys);
      }
    }
    return new PruneStep.KeyPage(keys.sorted(), keys.rest());
  }
}
