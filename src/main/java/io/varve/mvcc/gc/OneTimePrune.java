package io.varve.mvcc.gc;

import io.varve.log.codec.FieldReader;
import io.varve.log.codec.FieldWriter;
import io.varve.log.codec.RetentionCodec;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.history.PruneOrder;
import io.varve.mvcc.schema.StoreMeta;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Carries out a {@link PruneOrder}, by a scan of its keys. Used by one maintenance thread. It has
 * one row in {@code meta}, with fields of {@link FieldWriter}:
 *
 * <pre>
 * prune-order | order of RetentionCodec | list of the ranges that are left
 *             | flag: a snapshot has held something back in this pass |
 * </pre>
 */
final class OneTimePrune {
  /*
   * Versions that a snapshot needs are left for another pass. That pass would find nothing new
   * while the same snapshots are open, so it waits until one of them is released.
   */

  private final StoreMeta meta;
  private final PruneIndex index;
  private final PruneStep step;

  /** The revisions in use for which the last pass has left versions; empty if none is known. */
  private long[] waitsFor = {};

  /** Whether the estimates of the index count versions that an order has removed. */
  private boolean hasRemoved;

  private record Progress(PruneOrder order, KeyRanges rest, boolean isHeldBack) {
    Progress(PruneOrder order) {
      this(order, order.keys(), false);
    }
  }

  OneTimePrune(StoreMeta meta, PruneIndex index, PruneStep step) {
    this.meta = meta;
    this.index = index;
    this.step = step;
  }

  /** Stores an order, which replaces an unfinished one. A logged one is taken only once. */
  void accept(PruneOrder order) {
    Progress stored = read();
    if (order.number() == 0 || stored == null || stored.order.number() != order.number()) {
      waitsFor = new long[0];
      write(new Progress(order));
    }
  }

  /** Counts what a rule would remove from a range. Returns false if the time ran out. */
  boolean count(KeyRange range, PruneRule rule, PruneRun run) {
    var task = new PruneStep.Task(range, rule, Revision.MAX_VALUE, PruneStep.Count.NONE, true);
    KeyRange rest = range;
    while (rest != null && run.yieldAndCheckTime()) {
      PruneStep.KeyPage page = step.firstKeys(rest);
      var _ = step.run(page.keys(), task, run);
      rest = page.rest();
    }
    return rest == null;
  }

  /** Continues the stored order, if any. Returns false if the time ran out. */
  boolean resume(PruneRun run) {
    Progress at = read();
    if (at == null || at.rest.isEmpty() || isWaiting()) {
      return true;
    }
    if (step.flushed().getAsLong() < at.order.upTo()) {
      return true; // a follower has not flushed as far as its leader had
    }
    long[] held = step.safePoint().held().in(KeyRange.ALL);
    while (!at.rest.isEmpty()) {
      if (!run.yieldAndCheckTime()) {
        return false;
      }
      long removed = run.versions();
      at = nextPage(at, run);
      hasRemoved |= run.versions() > removed;
      write(at.rest.isEmpty() && at.isHeldBack ? new Progress(at.order) : at);
    }
    long cutoff = at.order.cutoff();
    waitsFor =
        at.isHeldBack ? LongStream.of(held).filter(one -> one < cutoff).toArray() : new long[0];
    if (hasRemoved) {
      index.reset(at.order.keys());
      hasRemoved = false;
    }
    return true;
  }

  private Progress nextPage(Progress at, PruneRun run) {
    PruneOrder order = at.order;
    List<KeyRange> rest = new ArrayList<>(at.rest.ranges());
    KeyRange first = rest.removeFirst();
    // The whole range of the order, so that its safe point stays in one piece.
    KeyRange range =
        order.keys().ranges().stream().filter(first::overlaps).findFirst().orElse(first);
    PruneStep.KeyPage page = step.firstKeys(first);
    var task =
        new PruneStep.Task(range, PruneRule.of(order), order.upTo(), PruneStep.Count.NONE, false);
    boolean isHeldBack = !step.run(page.keys(), task, run).held().isEmpty();
    if (page.rest() != null) {
      rest.add(page.rest());
    }
    return new Progress(order, KeyRanges.of(rest), at.isHeldBack || isHeldBack);
  }

  private boolean isWaiting() {
    long[] held = step.safePoint().held().in(KeyRange.ALL);
    return waitsFor.length > 0
        && LongStream.of(waitsFor).allMatch(revision -> Arrays.binarySearch(held, revision) >= 0);
  }

  private @Nullable Progress read() {
    byte[] row = meta.pruneOrder();
    return row == null
        ? null
        : FieldReader.read(
            "the metadata row prune-order",
            ByteBuffer.wrap(row),
            in ->
                new Progress(
                    RetentionCodec.order(in), KeyRanges.of(in.list(in::range)), in.flag()));
  }

  private void write(Progress progress) {
    FieldWriter out = new FieldWriter();
    RetentionCodec.write(out, progress.order);
    meta.writePruneOrder(
        out.list(progress.rest.ranges(), out::range).flag(progress.isHeldBack).toBytes());
  }
}
