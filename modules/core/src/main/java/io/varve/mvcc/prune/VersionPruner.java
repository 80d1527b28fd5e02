package io.varve.mvcc.prune;

import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.history.RangeMap;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys that may have versions to remove by the policy. Used by one maintenance thread.
 */
final class VersionPruner {
  /*
   * Only a write can supersede a version, so the keys in the change index are all the candidates
   * there are. They count once their flush is old enough. Evaluating looks at all old versions of a
   * key, so that a version which keep-versions protected until now is found by the write that
   * pushed it out. A flush within which the cutoff lies is evaluated too, but stays pending.
   *
   * The ranges take turns, so that a short rule never waits for the backlog of a long rule.
   */

  private final StorageService storage;
  private final PruneProgress pruneProgress;
  private final PruneStep step;

  /** For each range, by id, the last rule with which all due flushes were evaluated. */
  private final Map<Long, PruneRule> evaluatedWith = new HashMap<>();

  /** For each range, by id, the batch that has pages left. */
  private final Map<Long, PruneBatch> unfinished = new HashMap<>();

  /** The task whose turn it was when the time of the last run ran out. */
  private int firstTask;

  VersionPruner(StorageService storage, PruneProgress pruneProgress, PruneStep step) {
    this.storage = storage;
    this.pruneProgress = pruneProgress;
    this.step = step;
  }

  /** The revision up to which all writes are evaluated. */
  long position() {
    return pruneProgress.ranges().stream()
        .filter(progress -> progress.pendingBytes > 0)
        .mapToLong(progress -> progress.position)
        .reduce(step.flushed().getAsLong(), Math::min);
  }

  /** Removes the versions that the rules no longer keep. Returns false if the time ran out. */
  boolean prune(RangeMap<PruneRule> rules, PruneRun run) {
    long flushed = step.flushed().getAsLong();
    List<RangeProgress> ranges = pruneProgress.align(rules, flushed);
    List<Long> ids = ranges.stream().map(progress -> progress.id).toList();
    evaluatedWith.keySet().retainAll(ids);
    unfinished.keySet().retainAll(ids);
    long versions = storage.stats().estimatedVersions();
    List<BooleanSupplier> tasks = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      long id = ranges.get(i).id;
      PruneRule rule = rules.parts().get(i).value().atMost(flushed);
      if (ranges.get(i).keepVersions != rule.keepVersions()) {
        pruneProgress.update(
            id, new StorageBatch(), now -> now.useKeepVersions(rule.keepVersions()));
      }
      tasks.add(() -> nextBatchPage(id, rule, run));
      tasks.add(() -> nextScanPage(id, rule, versions, run));
    }
    tasks.add(() -> retryReleased(rules, run));
    tasks.add(pruneProgress::deleteOrphans);
    Collections.rotate(tasks, -firstTask);
    return takeTurns(tasks, run);
  }

  /** Calls the tasks in turn, each until it returns false. Returns false if the time ran out. */
  private boolean takeTurns(List<BooleanSupplier> tasks, PruneRun run) {
    Queue<BooleanSupplier> waiting = new ArrayDeque<>(tasks);
    while (!waiting.isEmpty() && run.yieldAndCheckTime()) {
      BooleanSupplier task = waiting.remove();
      if (task.getAsBoolean()) {
        waiting.add(task);
      }
    }
    firstTask = waiting.isEmpty() ? 0 : (firstTask + tasks.indexOf(waiting.peek())) % tasks.size();
    return waiting.isEmpty();
  }

  /** Evaluates some keys whose snapshots have ended. Returns whether there may be more. */
  private boolean retryReleased(RangeMap<PruneRule> rules, PruneRun run) {
    HeldKeyTable.Page released =
        new HeldKeyTable(storage)
            .released(
                step.safePoint().held(),
                held -> held.cutoff() <= rules.get(held.key()).cutoff().highest());
    for (RangeProgress progress : pruneProgress.ranges()) {
      List<HeldKeyTable.HeldKey> done =
          released.keys().stream().filter(held -> progress.range.contains(held.key())).toList();
      RangeMap.Part<PruneRule> part = rules.parts().get(rules.indexOf(progress.range.first()));
      if (!part.range().equals(progress.range)) {
        return false; // the policy has changed meanwhile
      }
      if (!done.isEmpty()) {
        List<Key> keys = done.stream().map(HeldKeyTable.HeldKey::key).sorted().distinct().toList();
        var count = new PruneStep.Count(progress.position, 0, 0);
        var task =
            new PruneStep.Task(progress.range, part.value(), Revision.MAX_VALUE, count, false);
        var held = new HeldKeyTable.Update(storage, done, run);
        long retained = step.run(keys, task, run, held::add).retainedBytes();
        StorageBatch rows = held.finish(new StorageBatch());
        pruneProgress.update(progress.id, rows, now -> now.addRetained(retained));
      }
    }
    return released.isFull();
  }

  private @Nullable RangeProgress progressOf(long id) {
    return pruneProgress.ranges().stream().filter(one -> one.id == id).findAny().orElse(null);
  }

  /** Evaluates the next keys of the flushes that are due. Returns whether there may be more. */
  private boolean nextBatchPage(long id, PruneRule rule, PruneRun run) {
    RangeProgress progress = rule.equals(evaluatedWith.get(id)) ? null : progressOf(id);
    if (progress == null) {
      return false;
    }
    PruneBatch begun = unfinished.remove(id);
    PruneBatch batch =
        begun != null && begun.isAllowedBy(rule)
            ? begun
            : new PruneBatch(pruneProgress, progress, rule);
    if (batch.evaluateNextPage(step, run)) {
      unfinished.put(id, batch);
    } else if (batch.isLastOf(rule)) {
      evaluatedWith.put(id, rule);
      return false;
    }
    return true;
  }

  /** Evaluates the next keys of a scan, if a scan is due. Returns whether there may be more. */
  private boolean nextScanPage(long id, PruneRule rule, long versions, PruneRun run) {
    RangeProgress progress = progressOf(id);
    RangeProgress.Scan scan = progress == null ? null : progress.scanFor(rule.cutoff(), versions);
    if (progress == null || scan == null) {
      return false;
    }
    var count = new PruneStep.Count(0, 0, scan.countTo());
    var task = new PruneStep.Task(progress.range, rule, Revision.MAX_VALUE, count, false);
    PruneStep.KeyPage page = step.firstKeys(scan.rest());
    var held = new HeldKeyTable.Update(storage, List.of(), run);
    long retained = step.run(page.keys(), task, run, held::add).retainedBytes();
    pruneProgress.update(
        id,
        held.finish(new StorageBatch()),
        now -> now.advance(scan, page.rest(), rule.cutoff(), retained));
    return true;
  }
}
