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
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Change;
import io.varve.model.history.ChangePage;
import io.varve.model.history.DiffPage;
import io.varve.model.history.Difference;
import io.varve.model.history.RevertSummary;
import io.varve.model.ownership.OwnedRange;
import io.varve.model.ownership.RevertRule;
import io.varve.mvcc.read.LatestVersionCheck;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.read.SnapshotDiff;
import io.varve.txn.options.TransactionLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Writes keys back to an earlier state, straight into a transaction. A revert changes data, but not
 * the ownership of locks and jobs: it does not change the keys of etcd leases, or keys whose expiry
 * was only renewed. Used once, by one thread.
 *
 * <p>A revert in parts keeps no state between its parts. The keys are visited in order, and a key
 * that already has its earlier value is passed over. A revert that runs again therefore resumes.
 */
final class RevertPlan {
  private static final int PAGE_KEYS = 10_000;
  private static final long PAGE_BYTES = 4 << 20;

  private static final int LISTED_KEYS = 20;

  /** The most heap that a write takes in a large transaction, besides its key and its value. */
  private static final int OVERHEAD_BYTES = 64;

  /** A part ends after this time, so that it stays within the timeouts of clients and proxies. */
  private static final long PART_NANOS = Duration.ofSeconds(15).toNanos();

  private final Transaction transaction;
  private final TransactionHost host;
  private final Snapshot current;
  private final RevertRequest request;
  private final boolean isPart;
  private final @Nullable OwnedRange owned;
  private final LongConsumer meter;
  private final List<RevertSummary.KeyWrite> firstWrites = new ArrayList<>();
  private final List<Key> firstSpared = new ArrayList<>();
  private final long nowMs;
  private final RevertRule.SafetyCheck safety;
  private KeyRanges skipped = KeyRanges.NONE;
  private long added;
  private long changed;
  private long removed;
  private long leftAlone;
  private long spared;
  private long bytes;
  private long meteredBytes;

  /** The key at which the next part begins, once this part has ended. */
  private @Nullable Key next;

  /**
   * Creates a plan, in which a key that has expired in {@code current} counts as absent.
   *
   * @param owned the range that has a {@link RevertRule} of its own, or null
   * @param meter receives the growth of the transaction's heap, and may throw
   */
  RevertPlan(
      Transaction transaction,
      TransactionHost host,
      Snapshot current,
      RevertRequest request,
      @Nullable OwnedRange owned,
      LongConsumer meter) {
    this.transaction = transaction;
    this.host = host;
    this.current = current;
    this.request = request;
    this.isPart = request.options().partStart() != null;
    this.owned = owned;
    this.meter = meter;
    this.nowMs = current.readTimeMs();
    this.safety =
        owned == null || request.options().isForced()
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

  /** Makes the writes or, in a dry run, counts them. */
  RevertSummary run() {
    Revision target =
        switch (request) {
          case RevertRequest.ToState toState -> revertToState(toState);
          case RevertRequest.OfCommit ofCommit -> undoCommits(ofCommit);
        };
    return new RevertSummary(
        target,
        new RevertSummary.Counts(added, changed, removed, leftAlone, spared),
        bytes,
        request.isDryRun() && isTooLarge(),
        List.copyOf(firstWrites),
        skipped,
        List.copyOf(firstSpared),
        next);
  }

  private boolean isTooLarge() {
    TransactionLimits limits = host.limits();
    return keys() > limits.maxOperations()
        || bytes > limits.maxBytes()
        || bytes + keys() * OVERHEAD_BYTES > limits.maxHeapBytes();
  }

  private long keys() {
    return added + changed + removed;
  }

  /** Returns the revision whose state is brought back. */
  private Revision revertToState(RevertRequest.ToState toState) {
    KeyRange range = toState.range();
    host.limits().check(range);
    host.committer().owners().requireRevertible(range);
    if (toState.target() instanceof ReadPoint.AtRevision named
        && owned != null
        && KeyRange.prefix(owned.prefix()).overlaps(range)) {
      ruleOf(owned.prefix()).requireOwnRevision(named.revision(), current::get);
    }
    if (toState.ifUnchangedSince() == null) {
      return revertTo(toState.target(), _ -> {});
    }
    try (Snapshot since = host.open(new ReadPoint.AtRevision(toState.ifUnchangedSince()))) {
      List<KeyRange> guarded = retained(new SnapshotDiff(since, current));
      if (!isPart) {
        guarded.forEach(part -> requireUnchanged(since, part));
        return revertTo(toState.target(), _ -> {});
      }
      try (LatestVersionCheck seen = since.checkVersions(range)) {
        return revertTo(toState.target(), difference -> requireUnchanged(since, seen, difference));
      }
    }
  }

  private Revision revertTo(ReadPoint point, Consumer<Difference> guard) {
    try (Snapshot target = host.open(point)) {
      target.requireRevertTarget();
      long targetMs = Math.max(target.commitTimeMs(), target.readTimeMs());
      forEach(
          new SnapshotDiff(target, current),
          guard.andThen(
              each -> undo(each.key(), valueOf(each.before()), unexpired(each.after()), targetMs)));
      return target.revision();
    } catch (StoreException e) {
      throw HistoryErrors.ofRevertTarget(e);
    }
  }

  /** Returns the revision before the first commit. */
  private Revision undoCommits(RevertRequest.OfCommit commits) {
    try (Snapshot after = host.open(new ReadPoint.AtRevision(commits.commit()));
        Snapshot first = host.open(new ReadPoint.AtRevision(commits.first()));
        Snapshot before = first.previous();
        LatestVersionCheck newest = current.checkVersions(KeyRange.ALL)) {
      var diff = new SnapshotDiff(before, after);
      long commitMs = first.commitTimeMs();
      forEach(
          commits.first().equals(commits.commit()) ? diff : diff.ofCommitsLike(commits.first()),
          each ->
              undoChange(each, unexpired(read(current, newest, each.key())), commits, commitMs));
      return before.revision();
    } catch (StoreException e) {
      throw HistoryErrors.ofCommitToTakeBack(e);
    }
  }

  /** Reads with a cursor, which is far cheaper than a lookup for each of many ascending keys. */
  private static @Nullable Entry read(Snapshot state, LatestVersionCheck cursor, Key key) {
    Entry found = cursor.stored(key);
    return found == null
        ? null
        : new Entry(key, state.resolve(key, found.value()), found.revision());
  }

  /**
   * Returns the ranges to revert. Throws REVISION_PRUNED for missing keys that may not be skipped.
   */
  private List<KeyRange> retained(SnapshotDiff states) {
    var rest = new KeyRange(request.options().partStart(), null);
    KeyRanges keys = new KeyRanges(request.keys().within(rest));
    KeyRanges data = owned == null ? keys : keys.minus(ruleOf(owned.prefix()).bookkeeping());
    if (request.options().skipsMissing()) {
      skipped = skipped.union(data.minus(states.exactKeys()));
    } else {
      states.requireExact(data);
    }
    return data.minus(skipped).ranges();
  }

  /**
   * Throws PRECONDITION_FAILED if a key of {@code range} was written after {@code since}, unless a
   * revert would not change that key anyway.
   */
  private void requireUnchanged(Snapshot since, KeyRange range) {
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

  /**
   * Throws PRECONDITION_FAILED if a key that is to be reverted had another value at {@code since}.
   */
  private void requireUnchanged(Snapshot since, LatestVersionCheck seen, Difference difference) {
    Key key = difference.key();
    if (!isSame(key, valueOf(read(since, seen, key)), valueOf(difference.after()))) {
      requireUnchanged(since, KeyRange.single(key));
    }
  }

  /**
   * Undoes a change, if its key has the value that was written. Values are compared instead of
   * revisions, because the undo of a later commit writes a new version like any other commit.
   */
  private void undoChange(
      Difference change, @Nullable Entry entry, RevertRequest.OfCommit commits, long commitMs) {
    Key key = change.key();
    Value earlier = valueOf(change.before());
    Value written = valueOf(change.after());
    Value now = valueOf(entry);
    if (isLeftAlone(key, earlier, written) || ruleOf(key).isHeld(key, now)) {
      leftAlone++;
    } else if (stillHas(key, written, now)) {
      undo(key, earlier, entry, commitMs);
    } else if (!isPart) {
      throw HistoryErrors.changedAfterCommit(key, commits.commit());
    } else if (!stillHas(key, earlier, now)) { // else an earlier part has undone it
      spared++;
      list(firstSpared, key);
    }
  }

  /** Whether a key has {@code value}. Neither a renewal nor its expiry counts as a later change. */
  private boolean stillHas(Key key, @Nullable Value value, @Nullable Value now) {
    boolean hasExpired = now == null && value != null && value.isExpiredAt(nowMs);
    return hasExpired || isSame(key, value, now) || isRenewal(value, now);
  }

  /** Passes on the differences in the data of the request, until the part ends. */
  private void forEach(SnapshotDiff diff, Consumer<Difference> action) {
    long limitNanos = Math.min(PART_NANOS, transaction.options().timeout().toNanos() / 2);
    boolean hasBegun = false;
    for (KeyRange range : retained(diff)) {
      for (KeyRange rest = range; rest != null; hasBegun = true) {
        if (isPart && hasBegun && transaction.ageNanos() > limitNanos) {
          next = rest.first();
          return;
        }
        DiffPage page = diff.page(rest, PAGE_KEYS, PAGE_BYTES);
        for (Difference each : page.differences()) {
          if (!isSame(each.key(), valueOf(each.before()), valueOf(each.after()))) {
            action.accept(each);
          }
          if (next != null) {
            return;
          }
        }
        rest = page.rest();
      }
    }
  }

  /**
   * Makes the write that replaces {@code entry} with {@code earlier}, the value at {@code
   * earlierMs}.
   */
  private void undo(Key key, @Nullable Value earlier, @Nullable Entry entry, long earlierMs) {
    Value now = valueOf(entry);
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
    var write = new Write(key, wanted == null ? null : ruleOf(key).restore(wanted, entry));
    if (request.isDryRun() || tryWrite(write)) {
      added += now == null ? 1 : 0;
      changed += now != null && wanted != null ? 1 : 0;
      removed += wanted == null ? 1 : 0;
      bytes += write.bytes();
      list(
          firstWrites,
          new RevertSummary.KeyWrite(
              key, wanted == null, wanted == null ? Value.NEVER : wanted.expiresAtMs()));
    }
  }

  /** Adds a write to the transaction. If that is full, ends the part or refuses the revert. */
  private boolean tryWrite(Write write) {
    try {
      long heapBytes = transaction.heapBytes() + write.bytes();
      if (heapBytes > meteredBytes) {
        meter.accept(heapBytes - meteredBytes);
        meteredBytes = heapBytes;
      }
      if (write.value() == null) {
        transaction.deleteStored(write.key());
      } else {
        transaction.put(write.key(), write.value());
      }
      return true;
    } catch (StoreException e) {
      boolean isFull = e.code() == ErrorCode.TRANSACTION_TOO_LARGE;
      if (isPart && keys() > 0 && (isFull || e.code() == ErrorCode.TOO_MANY_REQUESTS)) {
        transaction.countHeap(); // the part keeps its writes despite the refusal
        next = write.key();
        return false;
      }
      throw isFull ? HistoryErrors.revertTooLarge(keys(), bytes, e) : e;
    }
  }

  private static <T> void list(List<T> first, T item) {
    if (first.size() < LISTED_KEYS) {
      first.add(item);
    }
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

  /** Whether the later value equals the earlier value, except that it has a later expiry. */
  private static boolean isRenewal(@Nullable Value earlier, @Nullable Value later) {
    return earlier != null && later != null && later.extendsExpiryOf(earlier);
  }

  private static @Nullable Value valueOf(@Nullable Entry entry) {
    return entry == null ? null : entry.value();
  }

  private @Nullable Entry unexpired(@Nullable Entry entry) {
    return entry == null || entry.value().isExpiredAt(nowMs) ? null : entry;
  }
}
