package io.varve.mvcc.prune;

import io.varve.log.codec.FieldReader;
import io.varve.log.codec.FieldWriter;
import io.varve.log.codec.RetentionCodec;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.history.Erasure;
import io.varve.model.history.PruneOrder;
import io.varve.model.history.RetentionPolicy;
import io.varve.mvcc.read.HeldRevisions;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.StorageBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Carries out {@link PruneOrder}s, each by a scan of its keys. Used by one maintenance thread. It
 * has one row in {@code meta}, with fields of {@link FieldWriter}:
 *
 * <pre>
 * prune-order | number of the last logged order that was taken | list of: order of RetentionCodec,
 *               list of the ranges that are left, flag: a snapshot has held something back in this pass |
 * </pre>
 */
final class OneTimePrune {
  /*
   * Versions that a snapshot needs are left for another pass. That pass would find nothing new
   * while the same snapshots are open, so it waits until one of them is released.
   */

  private static final MetaRow ORDERS = new MetaRow("prune-order");

  private final PruneProgress pruneProgress;
  private final PruneStep step;

  /**
   * For each order whose last pass had to keep versions for snapshots, the revisions that were in
   * use during that pass.
   */
  private final Map<PruneOrder, Set<HeldRevisions.Held>> waitsFor = new HashMap<>();

  /** Whether an order has removed versions that the estimates still count. */
  private boolean hasRemoved;

  private record Progress(PruneOrder order, KeyRanges rest, boolean isHeldBack) {
    Progress(PruneOrder order) {
      this(order, order.keys(), false);
    }
  }

  private record Orders(long lastNumber, List<Progress> unfinished) {}

  OneTimePrune(PruneProgress pruneProgress, PruneStep step) {
    this.pruneProgress = pruneProgress;
    this.step = step;
  }

  /**
   * Stores orders, in addition to the unfinished orders that the new orders do not cover. A logged
   * order is accepted only once.
   */
  void accept(List<PruneOrder> orders) {
    Orders stored = read();
    for (PruneOrder order : orders) {
      if (order.number() == 0 || order.number() > stored.lastNumber) {
        stored.unfinished.removeIf(earlier -> order.covers(earlier.order));
        stored.unfinished.add(new Progress(order));
        waitsFor.remove(order);
        stored = new Orders(Math.max(stored.lastNumber, order.number()), stored.unfinished);
        write(stored);
      }
    }
  }

  /** Counts what a rule would remove from a range. Returns false if the time ran out. */
  boolean count(KeyRange range, PruneRule rule, PruneRun run) {
    var task = new PruneStep.Task(range, rule, Revision.MAX_VALUE, PruneStep.Count.NONE, true);
    KeyRange rest = range;
    while (rest != null && run.yieldAndCheckTime()) {
      PruneStep.KeyPage page = step.firstKeys(rest);
      var _ = step.run(page.keys(), task, run, _ -> {});
      rest = page.rest();
    }
    return rest == null;
  }

  /**
   * Continues the stored orders, as far as {@code policy} allows. Returns false if the time ran
   * out.
   */
  boolean resume(RetentionPolicy policy, PruneRun run) {
    Orders stored = read();
    waitsFor.keySet().retainAll(stored.unfinished.stream().map(Progress::order).toList());
    for (Progress progress : List.copyOf(stored.unfinished)) {
      // A follower may not have flushed as far as its leader had.
      boolean isDue =
          step.flushed().getAsLong() >= progress.order.upTo() && !isWaiting(progress.order);
      if (isDue
          && !finishPass(progress, policy.keysPrunedFor(progress.order.prefix()), stored, run)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Removes the versions that an erasure covers, without a time limit. Returns false if a snapshot
   * still protects some of these versions.
   */
  boolean erase(Erasure erasure, PruneRun run) {
    KeyRanges keys = KeyRanges.of(erasure.range());
    Progress progress =
        new Progress(new PruneOrder(0, null, keys, 1, erasure.upTo(), erasure.upTo()));
    while (!progress.rest.isEmpty()) {
      progress = nextPage(progress, run);
    }
    resetEstimates(keys, run);
    return !progress.isHeldBack;
  }

  /** Whether an order for one of these keys is left for a later run, or waits for a snapshot. */
  boolean hasUnfinished(KeyRange keys) {
    return read().unfinished.stream().anyMatch(progress -> progress.order.keys().touch(keys));
  }

  private boolean finishPass(Progress from, KeyRanges allowed, Orders stored, PruneRun run) {
    PruneOrder order = from.order;
    Set<HeldRevisions.Held> held = step.safePoint().held().below(order.cutoff(), KeyRange.ALL);
    int at = stored.unfinished.indexOf(from);
    Progress progress = new Progress(order, from.rest.intersection(allowed), from.isHeldBack);
    while (!progress.rest.isEmpty()) {
      if (!run.yieldAndCheckTime()) {
        return false;
      }
      progress = nextPage(progress, run);
      stored.unfinished.set(at, progress);
      write(stored);
    }
    if (progress.isHeldBack) {
      stored.unfinished.set(at, new Progress(order));
      waitsFor.put(order, held);
    } else {
      stored.unfinished.remove(at);
    }
    write(stored);
    resetEstimates(order.keys(), run);
    return true;
  }

  private void resetEstimates(KeyRanges keys, PruneRun run) {
    if (hasRemoved) {
      hasRemoved = false;
      pruneProgress.reset(keys);
      while (pruneProgress.deleteOrphans()) {
        run.yieldToFlush();
      }
    }
  }

  private Progress nextPage(Progress at, PruneRun run) {
    List<KeyRange> rest = new ArrayList<>(at.rest.ranges());
    KeyRange first = rest.removeFirst();

    var task =
        new PruneStep.Task(
            first, PruneRule.of(at.order), at.order.upTo(), PruneStep.Count.NONE, false);
    long removed = run.versions();
    PruneStep.KeyPage page = step.firstKeys(first);
    boolean isHeldBack = step.run(page.keys(), task, run, _ -> {}).isHeldBack();
    hasRemoved |= run.versions() > removed;
    if (page.rest() != null) {
      rest.add(page.rest());
    }
    return new Progress(at.order, KeyRanges.of(rest), at.isHeldBack || isHeldBack);
  }

  private boolean isWaiting(PruneOrder order) {
    Set<HeldRevisions.Held> needed = waitsFor.getOrDefault(order, Set.of());
    return !needed.isEmpty()
        && step.safePoint().held().below(order.cutoff(), KeyRange.ALL).containsAll(needed);
  }

  private Orders read() {
    return ORDERS.read(
        step.storage(),
        new Orders(0, new ArrayList<>()),
        in -> new Orders(in.number(), in.list(() -> readProgress(in))));
  }

  private static Progress readProgress(FieldReader in) {
    return new Progress(RetentionCodec.order(in), KeyRanges.of(in.list(in::range)), in.flag());
  }

  private void write(Orders orders) {
    FieldWriter out = new FieldWriter().number(orders.lastNumber);
    out.list(
        orders.unfinished,
        progress -> {
          RetentionCodec.write(out, progress.order);
          out.list(progress.rest.ranges(), out::range).flag(progress.isHeldBack);
        });
    ORDERS.write(step.storage(), out.toBytes());
  }

  static void deleteOrders(StorageBatch rows) {
    ORDERS.set(rows, null);
  }
}
