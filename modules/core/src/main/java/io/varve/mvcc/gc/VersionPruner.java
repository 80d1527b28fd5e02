package io.varve.mvcc.gc;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.history.RangeMap;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageBatch;
import io.varve.storage.StorageService;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys that may have versions to remove by the policy. Used by one maintenance thread.
 */
final class VersionPruner {
  /*
   * Only a write can supersede a version, so the keys in the index are all the candidates there
   * are. A chunk counts once its flush is old enough. Evaluating looks at all old versions of its
   * keys, so that a version which keep-versions protected until now is found by the write that
   * pushed it out. A chunk within which the cutoff lies is evaluated too, but stays.
   *
   * The keys of many chunks make a batch: a key that they name often is evaluated once, and all
   * removals share a file. A batch is finished even if the time runs out. The ranges take turns, so
   * that a short rule never waits for the backlog of a long rule.
   */

  /** Heap that a candidate takes beside the bytes of its key. */
  private static final int OVERHEAD_BYTES = 112;

  /**
   * The maximum number of keys read for one batch. The number is limited because no flush can run
   * while the chunks of a batch are read.
   */
  private static final int MAX_KEYS_READ = 2_000_000;

  /**
   * The maximum bytes of keys read for one batch. This limit bounds the delay of a flush if many
   * chunks name the same few long keys.
   */
  private static final long MAX_KEY_BYTES_READ = 256 << 20;

  private final StorageService storage;
  private final PruneIndex index;
  private final PruneStep step;

  /** For each range, by id, the last rule with which all due chunks were evaluated. */
  private final Map<Long, PruneRule> evaluatedWith = new HashMap<>();

  /** The task whose turn it was when the time of the last run ran out. */
  private int firstTask;

  VersionPruner(StorageService storage, PruneIndex index, PruneStep step) {
    this.storage = storage;
    this.index = index;
    this.step = step;
  }

  /** The revision up to which the index names no key that is still to be evaluated. */
  long position() {
    return index.ranges().stream()
        .filter(progress -> progress.pendingBytes > 0)
        .mapToLong(progress -> progress.position)
        .reduce(step.flushed().getAsLong(), Math::min);
  }

  /** Removes the versions that the rules no longer keep. Returns false if the time ran out. */
  boolean prune(RangeMap<PruneRule> rules, PruneRun run) {
    long flushed = step.flushed().getAsLong();
    List<RangeProgress> ranges = index.align(rules, flushed);
    evaluatedWith.keySet().retainAll(ranges.stream().map(progress -> progress.id).toList());
    long versions = storage.stats().estimatedVersions();
    List<BooleanSupplier> tasks = new ArrayList<>();
    for (int i = 0; i < ranges.size(); i++) {
      PruneRule rule = rules.parts().get(i).value();
      var range =
          new RangePruner(
              ranges.get(i),
              new PruneRule(rule.keepVersions(), rule.cutoff().atMost(flushed)),
              run);
      tasks.add(range::nextBatch);
      tasks.add(() -> range.nextScanPage(versions));
    }
    tasks.add(() -> retryReleased(rules, run));
    tasks.add(index::deleteOrphans);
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
                step.safePoint().held().in(KeyRange.ALL),
                held -> held.cutoff() <= rules.get(held.key()).cutoff().highest());
    for (RangeProgress progress : index.ranges()) {
      List<HeldKeyTable.HeldKey> done =
          released.keys().stream().filter(held -> progress.range.contains(held.key())).toList();
      RangeMap.Part<PruneRule> part = rules.parts().get(rules.indexOf(progress.range.first()));
      if (!part.range().equals(progress.range)) {
        return false; // the policy has changed meanwhile
      }
      if (!done.isEmpty()) {
        List<Key> keys = done.stream().map(HeldKeyTable.HeldKey::key).sorted().distinct().toList();
        var count = new PruneStep.Count(progress.position, 0, 0);
        var held = new HeldKeyTable.Update(storage, done, run);
        PruneStep.Result result =
            step.run(keys, task(progress.range, part.value(), count), run, held::add);
        StorageBatch rows = held.finish(new StorageBatch());
        index.update(progress.id, rows, now -> now.addRetained(result.retainedBytes()));
      }
    }
    return released.isFull();
  }

  private static PruneStep.Task task(KeyRange range, PruneRule rule, PruneStep.Count count) {
    return new PruneStep.Task(range, rule, Revision.MAX_VALUE, count, false);
  }

  /** The work of one run in one range. */
  private final class RangePruner {
    private final long id;
    private final KeyRange range;
    private final PruneRule rule;
    private final PruneRun run;

    /** The key from which the next batch reads chunks. */
    private byte[] next;

    RangePruner(RangeProgress progress, PruneRule rule, PruneRun run) {
      this.id = progress.id;
      this.range = progress.range;
      this.rule = rule;
      this.run = run;
      this.next = IndexChunk.key(id, progress.position, 0);
      if (progress.keepVersions != rule.keepVersions()) {
        index.update(id, new StorageBatch(), now -> now.useKeepVersions(rule.keepVersions()));
      }
    }

    private @Nullable RangeProgress progress() {
      RangeProgress progress = PruneIndex.find(index.ranges(), range);
      return progress == null || progress.id != id ? null : progress;
    }

    /** Evaluates the keys of the next chunks. Returns whether there may be more. */
    boolean nextBatch() {
      Batch batch = new Batch();
      if (!rule.equals(evaluatedWith.get(id))) {
        index.visit(next, batch);
      }
      RangeProgress progress = batch.keys.isEmpty() ? null : progress();
      if (progress != null) {
        var count = new PruneStep.Count(progress.position, batch.first - 1, batch.deletedTo);
        List<Key> keys = batch.keys.stream().sorted().toList();
        var held = new HeldKeyTable.Update(storage, List.of(), run);
        PruneStep.Result result = step.run(keys, task(range, rule, count), run, held::add);
        index.update(
            id,
            held.finish(batch.deletes),
            now -> {
              now.consume(batch.deletedTo, batch.deletedBytes, rule.cutoff());
              now.addRetained(result.retainedBytes());
            });
      }
      if (progress == null || !batch.isFull()) {
        evaluatedWith.put(id, rule);
        return false;
      }
      return true;
    }

    /** Evaluates the next keys of a scan, if a scan is due. Returns whether there may be more. */
    boolean nextScanPage(long versions) {
      RangeProgress progress = progress();
      RangeProgress.Scan scan = progress == null ? null : progress.scanFor(rule.cutoff(), versions);
      if (scan == null) {
        return false;
      }
      PruneStep.KeyPage page = step.firstKeys(scan.rest());
      var count = new PruneStep.Count(0, 0, scan.countTo());
      var held = new HeldKeyTable.Update(storage, List.of(), run);
      PruneStep.Result result = step.run(page.keys(), task(range, rule, count), run, held::add);
      index.update(
          id,
          held.finish(new StorageBatch()),
          now -> now.advance(scan, page.rest(), rule.cutoff(), result.retainedBytes()));
      return true;
    }

    /** Collects the keys of the due chunks, until they take too much heap. */
    private final class Batch implements PruneIndex.ChunkVisitor {
      final Set<Key> keys = new HashSet<>();
      final StorageBatch deletes = new StorageBatch();
      long first = Long.MAX_VALUE;
      long deletedTo;
      long deletedBytes;
      long heapBytes;
      private long read;
      private long readBytes;

      boolean isFull() {
        return PrunePlan.fillsStep(read, readBytes)
            && (heapBytes >= step.maxHeapBytes()
                || read >= MAX_KEYS_READ
                || readBytes >= MAX_KEY_BYTES_READ);
      }

      @Override
      public boolean visit(IndexChunk chunk, Supplier<List<Key>> named) {
        if (chunk.rangeId() != id || chunk.first() > rule.cutoff().highest()) {
          return false;
        }
        for (Key key : named.get()) {
          heapBytes += keys.add(key) ? key.length() + OVERHEAD_BYTES : 0;
          read++;
          readBytes += key.length();
        }
        if (chunk.last() <= rule.cutoff().highest()) {
          deletes.delete(ColumnFamily.META, chunk.key());
          first = Math.min(first, chunk.first());
          deletedTo = chunk.last();
          deletedBytes += chunk.bytes();
        }
        next = IndexChunk.key(id, chunk.last(), chunk.sequence() + 1);
        return !isFull();
      }
    }
  }
}
