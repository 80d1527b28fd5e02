package io.varve.mvcc.prune;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.model.history.RangeMap;
import io.varve.model.history.SafePointSummary;
import io.varve.model.history.TemporaryKeys;
import io.varve.mvcc.expiry.Expiry;
import io.varve.mvcc.read.HeldRevisions;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.MeteredIterator;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the flushed versions of some keys, and collects the versions that may be removed as long as
 * the same revisions are in use. The plan changes nothing, and its heap use is proportional to what
 * it collects. Used by one thread.
 */
final class PrunePlan {
  /** The number of keys that are evaluated before a waiting flush may run. */
  static final int KEYS_PER_STEP = 20_000;

  /** The number of versions that are evaluated before a waiting flush may run. */
  static final int VERSIONS_PER_STEP = 10 * KEYS_PER_STEP;

  /** Heap that a row takes beside its bytes, or an expiry beside its key. */
  private static final int OVERHEAD_BYTES = 48;

  /** Heap of an entry of {@link #held}, which shares its key with the candidates. */
  private static final int HELD_KEY_BYTES = 40;

  /**
   * Where an evaluation continues.
   *
   * @param index the index of the next key
   * @param filter the filter of that key if some of its versions are done, else null
   */
  record Position(int index, @Nullable RetentionFilter filter) {
    static final Position START = new Position(0, null);
  }

  /** The rows to remove with one ingestion, sorted. */
  final List<byte[]> removals = new ArrayList<>();

  /** The size of these rows and their values. */
  long removedBytes;

  /** The rows of the expiry table that are removed together with the versions. */
  final List<Expiry> expiries = new ArrayList<>();

  final List<HeldKeyTable.HeldKey> held = new ArrayList<>();

  /** The safe points that the removals require. */
  final SafePointSummary safePoints;

  /** Whether a snapshot keeps a value, and not only tombstones. */
  boolean holdsValues;

  /** By how much {@link RangeProgress#retainedBytes} changes. */
  long retainedBytes;

  private final List<Key> keys;
  private final PruneStep.Task task;
  private final Function<Key, long[]> snapshots;
  private final Predicate<Key> hasUnflushed;
  private final TemporaryKeys temporary;

  private int index;
  private @Nullable RetentionFilter unfinished;
  private int versionsLeft;
  private long rowBytes;

  /** The number of removals that were collected before the current key. */
  private int removalsBeforeKey;

  PrunePlan(
      List<Key> sorted,
      Position from,
      PruneStep.Task task,
      HeldRevisions snapshots,
      Predicate<Key> hasUnflushed,
      TemporaryKeys temporary) {
    this.safePoints = new SafePointSummary(RangeMap.of(false).update(task.range(), _ -> true));
    this.temporary = temporary;
    this.keys = sorted;
    this.task = task;
    this.snapshots = snapshots.byKey();
    this.hasUnflushed = hasUnflushed;
    this.index = from.index();
    this.unfinished =
        from.filter() == null
            ? null
            : from.filter().continueWith(this.snapshots.apply(sorted.get(index)));
  }

  /** Returns whether the given number of keys, with the given total bytes, fills one step. */
  static boolean fillsStep(long keys, long keyBytes) {
    return keys >= KEYS_PER_STEP || keyBytes >= MeteredIterator.MAX_HELD_BYTES;
  }

  /** Returns the heap that the removals and the held keys take. */
  long heapBytes() {
    long overhead = ((long) removals.size() + expiries.size()) * OVERHEAD_BYTES;
    return rowBytes + overhead + (long) held.size() * HELD_KEY_BYTES;
  }

  Position position() {
    return new Position(index, unfinished);
  }

  /** Evaluates the next keys. Returns whether any keys are left. */
  boolean step(StorageService storage) {
    int end = Math.min(keys.size(), index + KEYS_PER_STEP);
    versionsLeft = VERSIONS_PER_STEP;
    var range = new KeyRange(keys.get(index), keys.get(end - 1).successor());
    try (ForwardCursor rows = new ForwardCursor(storage, range)) {
      while (index < end && !rows.isStepFull() && evaluate(keys.get(index), rows)) {
        index++;
      }
    }
    return index < keys.size();
  }

  /**
   * Evaluates the remaining versions of a key. Returns false if the step ended before all of them
   * were evaluated.
   */
  private boolean evaluate(Key key, ForwardCursor rows) {
    byte[] prefix = VersionedKeyCodec.lowerBound(key);
    RetentionFilter filter = unfinished == null ? begin(key, prefix, rows) : unfinished;
    unfinished = null;
    long newest = Math.min(task.upTo(), filter.successor() - 1);
    long lastOfInterest = Math.max(task.rule().cutoff().highest(), task.count().upTo());
    byte[] row = rows.firstAtOrAbove(VersionedKeyCodec.encode(key, newest));
    while (row != null && VersionedKeyCodec.belongsTo(row, prefix)) {
      if (VersionedKeyCodec.revision(row) > lastOfInterest && filter.maySkip()) {
        row = rows.firstAtOrAbove(VersionedKeyCodec.encode(key, lastOfInterest));
      } else if (hasRoom(rows)) {
        versionsLeft--;
        boolean mayStayUnread = filter.successor() > lastOfInterest;
        take(
            key,
            filter,
            row,
            rows.value(mayStayUnread ? VersionValueCodec.EXPIRY_HEAD_BYTES : Integer.MAX_VALUE));
        row = rows.next();
      } else {
        unfinished = filter;
        return false;
      }
    }
    if (filter.dropsTombstone()) {
      byte[] tombstone = VersionedKeyCodec.encode(key, filter.tombstone());
      removals.add(removalsBeforeKey, tombstone);
      rowBytes += tombstone.length;
      removedBytes += tombstone.length + 1;
    }
    return true;
  }

  /**
   * Whether the step can evaluate another version. A step evaluates at least one version, however
   * large the rows were that it had to skip.
   */
  private boolean hasRoom(ForwardCursor rows) {
    return versionsLeft == VERSIONS_PER_STEP || (versionsLeft > 0 && !rows.isStepFull());
  }

  private RetentionFilter begin(Key key, byte[] prefix, ForwardCursor rows) {
    RetentionFilter filter = new RetentionFilter(ruleOf(key), snapshots.apply(key));
    removalsBeforeKey = removals.size();
    byte[] newest = rows.firstAtOrAbove(prefix);
    if (newest != null
        && VersionedKeyCodec.belongsTo(newest, prefix)
        && VersionedKeyCodec.revision(newest) <= task.upTo()
        && VersionValueCodec.decodeHead(rows.value(VersionValueCodec.HEAD_BYTES)) == null
        && !hasUnflushed.test(key)) {
      filter.deletedAt(VersionedKeyCodec.revision(newest));
    }
    return filter;
  }

  private PruneRule ruleOf(Key key) {
    PruneRule rule = task.rule().heavyKeys().contains(key) ? task.rule() : task.rule().byAgeOnly();
    return temporary.ranges().contains(key) ? new PruneRule(1, rule.cutoff()) : rule;
  }

  private void take(Key key, RetentionFilter filter, byte[] row, byte[] value) {
    long successor = filter.successor();
    long bytes = (long) row.length + value.length;
    long expiresAtMs = VersionValueCodec.expiresAtMs(value);
    long revision = VersionedKeyCodec.revision(row);
    boolean isTemporary =
        expiresAtMs != Value.NEVER
            || (successor == filter.tombstone()
                && TemporaryKeys.isLeased(VersionValueCodec.contentType(value)));
    if (filter.drops(revision, VersionValueCodec.renewedRevision(value), isTemporary)) {
      removals.add(row);
      rowBytes += row.length;
      removedBytes += bytes;
      if (expiresAtMs != Value.NEVER) {
        expiries.add(new Expiry(expiresAtMs, new Revision(revision), key));
      }
      safePoints.add(key, successor);
      retainedBytes -= successor <= task.count().countedTo() ? bytes : 0;
      return;
    }
    retainedBytes +=
        successor > task.count().above() && successor <= task.count().upTo() ? bytes : 0;
    if (filter.heldBy() != 0) {
      holdsValues |= !VersionValueCodec.isTombstone(value);
      held.add(new HeldKeyTable.HeldKey(filter.heldBy(), key, successor));
    }
  }
}
