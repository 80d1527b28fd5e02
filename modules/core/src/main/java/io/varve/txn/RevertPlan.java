package io.varve.txn;

import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.HistoryErrors;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.ScanPage;
import io.varve.model.Value;
import io.varve.model.history.Change;
import io.varve.model.history.ChangePage;
import io.varve.model.history.DiffPage;
import io.varve.model.history.Difference;
import io.varve.model.history.RevertSummary;
import io.varve.model.ownership.OwnedRange;
import io.varve.model.ownership.RevertRule;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.read.SnapshotDiff;
import io.varve.txn.options.TransactionLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The writes that set keys back to an earlier state. A revert changes data, but not the ownership
 * of locks and jobs: it does not change the keys of etcd leases, or keys whose expiry was only
 * renewed. Once the writes exceed the limits of a transaction, further writes are only counted.
 * Used by one thread.
 */
final class RevertPlan {
  private static final int PAGE_KEYS = 10_000;
  private static final long PAGE_BYTES = 4 << 20;

  private static final int LISTED_KEYS = 20;

  private final TransactionLimits limits;
  private final @Nullable OwnedRange owned;
  private final LongConsumer meter;
  private final List<Key> firstKeys = new ArrayList<>();
  private final long nowMs;
  private final List<Write> writes = new ArrayList<>();
  private final RevertRequest.Options options;
  private final RevertRule.SafetyCheck safety;
  private KeyRanges skipped = KeyRanges.NONE;
  private long added;
  private long changed;
  private long removed;
  private long leftAlone;
  private long bytes;

  /**
   * Creates an empty plan, in which a key that has expired in {@code current} counts as absent.
   *
   * @param owned the range that has a {@link RevertRule} of its own, or null
   * @param meter receives the heap bytes of each write that is kept, and may throw
   */
  RevertPlan(
      TransactionLimits limits,
      Snapshot current,
      RevertRequest.Options options,
      @Nullable OwnedRange owned,
      LongConsumer meter) {
    this.owned = owned;
    this.meter = meter;
    this.limits = limits;
    this.nowMs = current.readTimeMs();
    this.options = options;
    this.safety =
        owned == null || options.isForced()
            ? RevertRule.SafetyCheck.NONE
            : Objects.requireNonNull(owned.revertRule())
                .newSafetyCheck(range -> entries(current, range));
  }

  private static Stream<Entry> entries(Snapshot state, KeyRange range) {
    var page = new ScanOptions(PAGE_KEYS, PAGE_BYTES, false, false);
    return Stream.iterate(
            Optional.of(state.scan(range, page)),
            Optional::isPresent,
            last -> last.map(ScanPage::rest).map(rest -> state.scan(rest, page)))
        .flatMap(found -> found.orElseThrow().entries().stream());
  }

  /**
   * Returns the ranges to revert. Throws REVISION_PRUNED for missing keys that may not be skipped.
   */
  List<KeyRange> retained(KeyRanges keys, SnapshotDiff states) {
    KeyRanges data = owned == null ? keys : keys.minus(ruleOf(owned.prefix()).bookkeeping());
    if (!options.skipsMissing()) {
      states.requireExact(data);
    }
    skipped = skipped.union(data.minus(states.exactKeys()));
    return data.minus(skipped).ranges();
  }

  /**
   * Throws PRECONDITION_FAILED if a key of {@code range} was written after {@code since}, unless a
   * revert would not change that key anyway.
   */
  void requireUnchanged(Snapshot since, Snapshot current, KeyRange range) {
    for (KeyRange rest = range; rest != null; ) {
      ChangePage page =
          current.changes(
              rest, since.revision(), new ScanOptions(PAGE_KEYS, PAGE_BYTES, false, true));
      for (Change change : page.changes()) {
        Key key = change.key();
        if (!isLeftAlone(key, valueOf(since.get(key)), valueOf(current.get(key)))) {
          throw HistoryErrors.changedSince(key, change.revision(), since.revision());
        }
      }
      rest = page.rest();
    }
  }

  /** Throws if the owner of a part of {@code range} does not accept {@code named} as a target. */
  void requireOwnRevision(Revision named, Snapshot current, KeyRange range) {
    if (owned != null && KeyRange.prefix(owned.prefix()).overlaps(range)) {
      ruleOf(owned.prefix()).requireOwnRevision(named, current::get);
    }
  }

  /**
   * Plans the writes that change {@code range} from its state in {@code current} to its state in
   * {@code target}.
   */
  void revertTo(Snapshot target, Snapshot current, KeyRange range) {
    long targetMs = Math.max(target.commitTimeMs(), target.readTimeMs());
    forEach(
        new SnapshotDiff(target, current),
        range,
        difference ->
            undo(
                difference.key(),
                valueOf(difference.before()),
                unexpired(difference.after()),
                targetMs));
  }

  /**
   * Plans the writes that undo the changes that the commit between two snapshots made to {@code
   * range}. Throws PRECONDITION_FAILED if one of the commit's keys has another value in {@code
   * current}.
   */
  void undoCommit(Snapshot before, Snapshot after, Snapshot current, KeyRange range) {
    long commitMs = after.commitTimeMs();
    forEach(
        new SnapshotDiff(before, after),
        range,
        difference -> {
          Key key = difference.key();
          Value earlier = valueOf(difference.before());
          Value written = valueOf(difference.after());
          Entry entry = current.get(key);
          Value now = valueOf(entry);
          if (isLeftAlone(key, earlier, written) || ruleOf(key).isHeld(key, now)) {
            leftAlone++;
          } else if (isSame(key, written, now) || isRenewal(written, now)) {
            undo(key, earlier, entry, commitMs);
          } else {
            throw HistoryErrors.changedAfterCommit(key, after.revision());
          }
        });
  }

  /** Passes on the differences in data. */
  private void forEach(SnapshotDiff diff, KeyRange range, Consumer<Difference> action) {
    for (KeyRange rest = range; rest != null; ) {
      DiffPage page = diff.page(rest, PAGE_KEYS, PAGE_BYTES);
      for (Difference each : page.differences()) {
        Key key = each.key();
        if (!isSame(key, valueOf(each.before()), valueOf(each.after()))) {
          action.accept(each);
        }
      }
      rest = page.rest();
    }
  }

  /**
   * Plans the write that replaces {@code current} with {@code earlier}, the value at {@code
   * earlierMs}.
   */
  private void undo(Key key, @Nullable Value earlier, @Nullable Entry current, long earlierMs) {
    Value now = valueOf(current);
    Value wanted = earlier == null || earlier.isExpiredAt(nowMs) ? null : earlier;
    if (wanted == null
        && earlier != null
        && !earlier.isExpiredAt(earlierMs)
        && now != null
        && now.expiresAtMs() != Value.NEVER) {
      wanted = earlier.expiringAt(now.expiresAtMs()); // a session that lives on keeps its expiry
    }
    if (wanted == null && now == null) {
      return;
    } else if (isLeftAlone(key, wanted, now) || isSame(key, wanted, now)) {
      leftAlone++;
      return;
    }
    String danger = wanted == null ? null : safety.dangerOf(key, wanted, now);
    if (danger != null) {
      throw HistoryErrors.unsafeRevert(key, danger);
    }
    added += now == null ? 1 : 0;
    changed += now != null && wanted != null ? 1 : 0;
    removed += wanted == null ? 1 : 0;
    add(new Write(key, wanted == null ? null : ruleOf(key).restore(wanted, current)));
  }

  private RevertRule ruleOf(Key key) {
    return owned != null && key.startsWith(owned.prefix())
        ? Objects.requireNonNull(owned.revertRule())
        : RevertRule.DEFAULT;
  }

  private boolean isLeftAlone(Key key, @Nullable Value earlier, @Nullable Value later) {
    RevertRule rule = ruleOf(key);
    return rule.isHeld(key, earlier) || rule.isHeld(key, later) || isRenewal(earlier, later);
  }

  private boolean isSame(Key key, @Nullable Value one, @Nullable Value other) {
    return (one == null || other == null)
        ? Objects.equals(one, other)
        : ruleOf(key).isSame(one, other);
  }

  private void add(Write write) {
    bytes += write.bytes();
    if (firstKeys.size() < LISTED_KEYS) {
      firstKeys.add(write.key());
    }
    if (!isTooLarge()) {
      meter.accept(Entry.heapBytes(write.key(), write.value()));
      writes.add(write);
    }
  }

  /** Whether the later value equals the earlier value, except that it has a later expiry. */
  private static boolean isRenewal(@Nullable Value earlier, @Nullable Value later) {
    return earlier != null && later != null && later.extendsExpiryOf(earlier);
  }

  private static @Nullable Value valueOf(@Nullable Entry entry) {
    return entry == null ? null : entry.value();
  }

  RevertSummary summary(Revision target) {
    return new RevertSummary(
        target,
        new RevertSummary.Counts(added, changed, removed, leftAlone),
        bytes,
        isTooLarge(),
        List.copyOf(firstKeys),
        skipped);
  }

  private @Nullable Entry unexpired(@Nullable Entry entry) {
    return entry == null || entry.value().isExpiredAt(nowMs) ? null : entry;
  }

  private boolean isTooLarge() {
    return added + changed + removed > limits.maxOperations() || bytes > limits.maxBytes();
  }

  /**
   * Adds the writes to {@code view}. If the writes exceed the limits of a transaction, throws
   * TRANSACTION_TOO_LARGE with the size of all writes.
   */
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
