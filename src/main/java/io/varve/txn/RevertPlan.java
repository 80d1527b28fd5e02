package io.varve.txn;

import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.HistoryErrors;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.Value;
import io.varve.model.history.Change;
import io.varve.model.history.DiffPage;
import io.varve.model.history.Difference;
import io.varve.model.history.RevertSummary;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.read.SnapshotDiff;
import io.varve.txn.options.TransactionLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The writes that bring a range back to an earlier state. Once they exceed the limits of a
 * transaction, they are only counted. Used by one thread.
 */
final class RevertPlan {
  private static final int PAGE_KEYS = 10_000;
  private static final long PAGE_BYTES = 4 << 20;

  private final TransactionLimits limits;
  private final long nowMs;
  private final List<Write> writes = new ArrayList<>();
  private long added;
  private long changed;
  private long removed;
  private long bytes;

  /** Creates an empty plan, in which a key that has expired at {@code nowMs} counts as absent. */
  RevertPlan(TransactionLimits limits, long nowMs) {
    this.limits = limits;
    this.nowMs = nowMs;
  }

  /** Throws PRECONDITION_FAILED if a key of {@code range} was written after {@code since}. */
  static void requireUnchanged(Snapshot current, KeyRange range, Revision since) {
    ScanOptions oneKey = new ScanOptions(1, Long.MAX_VALUE, false, true);
    List<Change> found = current.changes(range, since, oneKey).changes();
    if (!found.isEmpty()) {
      throw HistoryErrors.changedSince(found.getFirst().key(), found.getFirst().revision(), since);
    }
  }

  /**
   * Plans the writes that undo {@code diff} in {@code range}.
   *
   * @param meter receives the heap bytes of each write that is kept, and may throw
   */
  RevertSummary undo(SnapshotDiff diff, KeyRange range, LongConsumer meter) {
    KeyRange rest = range;
    while (rest != null) {
      DiffPage page = diff.page(rest, PAGE_KEYS, PAGE_BYTES);
      page.differences().forEach(difference -> undo(difference, meter));
      rest = page.rest();
    }
    return new RevertSummary(diff.from(), added, changed, removed, bytes, isTooLarge());
  }

  private void undo(Difference difference, LongConsumer meter) {
    Value wanted = unexpired(difference.before());
    boolean exists = unexpired(difference.after()) != null;
    if (wanted == null && !exists) {
      return;
    }
    added += exists ? 0 : 1;
    changed += exists && wanted != null ? 1 : 0;
    removed += wanted == null ? 1 : 0;
    Write write = new Write(difference.key(), wanted);
    bytes += write.bytes();
    if (!isTooLarge()) {
      meter.accept(Entry.heapBytes(write.key(), wanted));
      writes.add(write);
    }
  }

  private @Nullable Value unexpired(@Nullable Entry entry) {
    return entry == null || entry.value().isExpiredAt(nowMs) ? null : entry.value();
  }

  private boolean isTooLarge() {
    return added + changed + removed > limits.maxOperations() || bytes > limits.maxBytes();
  }

  /** Adds the writes to {@code view}. Throws TRANSACTION_TOO_LARGE with the size of all of them. */
  void writeTo(WriteView view) {
    if (isTooLarge()) {
      throw HistoryErrors.revertTooLarge(
          added + changed + removed, bytes, limits.maxOperations(), limits.maxBytes());
    }
    for (Write write : writes) {
      if (write.value() == null) {
        view.delete(write.key());
      } else {
        view.put(write.key(), write.value());
      }
    }
  }
}
