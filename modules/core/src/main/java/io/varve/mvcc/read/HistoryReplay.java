package io.varve.mvcc.read;

import io.varve.log.Commit;
import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.ErrorCode;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreException;
import io.varve.model.history.Change;
import io.varve.model.history.ChangePage;
import io.varve.model.history.HistoryEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds, from the stored versions, the changes that commits made to a range, after those commits
 * were trimmed from the log. Used once, by one thread.
 */
final class HistoryReplay {
  /*
   * Dropping a version raises the safe point to the version's successor, before the version is
   * removed. So if the safe point is still at or below `after` when all is read, no later version
   * was missing. The fact that a snapshot at `after` can be read would prove less: a hold keeps
   * that state, but not a key that was later created and deleted. Only a delete of a key that did
   * not exist can be removed without a trace, and such a delete has changed nothing.
   *
   * Below the safe point, a single key can still be vouched for: if its newest version is not newer
   * than `after`, nothing was written in between. The same cannot be proved for a key without
   * versions, and hence not for a range.
   */

  private static final int KEYS_PER_PAGE = 1000;
  private static final int VERSIONS_PER_PAGE = 16;
  private static final int PAGE_BYTES = 64 << 10;

  private final SnapshotManager snapshots;
  private final KeyRange range;
  private final long after;
  private final NavigableMap<Long, Commit> commits = new TreeMap<>();
  private long bytesLeft;

  /** Prepares to read the changes above {@code after}, unless they exceed {@code maxBytes}. */
  HistoryReplay(SnapshotManager snapshots, KeyRange range, long after, long maxBytes) {
    this.snapshots = snapshots;
    this.range = range;
    this.after = after;
    this.bytesLeft = maxBytes;
  }

  /**
   * Returns all changes up to {@code base} at least; returns null if the changes are too large or
   * may be incomplete.
   */
  CommitReader.@Nullable Batch readUpTo(long base) {
    long upTo = Math.max(base, safePoint());
    try (Snapshot end = snapshots.at(new Revision(upTo))) {
      if (isUntouchedKey(end)) {
        return new CommitReader.Batch(List.of(), upTo);
      }
      boolean isComplete = safePoint() <= after && addChanges(end) && safePoint() <= after;
      return isComplete ? new CommitReader.Batch(List.copyOf(commits.values()), upTo) : null;
    } catch (StoreException e) {
      if (e.code() != ErrorCode.REVISION_PRUNED && e.code() != ErrorCode.REVISION_LOST) {
        throw e;
      }
      return safePoint() > upTo && commits.isEmpty() ? readUpTo(base) : null; // prune overtook it
    }
  }

  private long safePoint() {
    return snapshots.registry().safePoints().highest(range);
  }

  private boolean isUntouchedKey(Snapshot end) {
    if (!range.equals(KeyRange.single(range.first()))) {
      return false;
    }
    end.requireExact(range);
    List<HistoryEntry> newest = end.history(range.first(), 1);
    return !newest.isEmpty() && newest.getFirst().revision().value() <= after;
  }

  /** Returns false if the changes are too large. */
  private boolean addChanges(Snapshot end) {
    var keysOnly = new ScanOptions(bytesLeft == 0 ? 1 : KEYS_PER_PAGE, PAGE_BYTES, false, true);
    for (KeyRange rest = range; rest != null; ) {
      ChangePage page = end.changes(rest, new Revision(after), keysOnly);
      for (Change change : page.changes()) {
        if (bytesLeft == 0 || !addVersions(end, change.key())) {
          return false;
        }
      }
      rest = page.rest();
    }
    return true;
  }

  private boolean addVersions(Snapshot end, Key key) {
    long below = Revision.MAX_VALUE;
    while (true) {
      List<HistoryEntry> page = end.historyBefore(below, key, VERSIONS_PER_PAGE, PAGE_BYTES);
      if (page.isEmpty()) {
        return true;
      }
      for (HistoryEntry version : page) {
        below = version.revision().value();
        if (below <= after) {
          return true;
        }
        commits.computeIfAbsent(below, _ -> begin(version)).writes().add(write(key, version));
        if (bytesLeft < 0) {
          return false;
        }
      }
    }
  }

  private Commit begin(HistoryEntry version) {
    long revision = version.revision().value();
    Commit commit =
        new Commit(
            revision,
            revision - 1,
            version.time().toEpochMilli(),
            null,
            null,
            List.of(),
            List.of(),
            new ArrayList<>(1),
            version.attribution());
    bytesLeft -= commit.heapBytes();
    return commit;
  }

  private Write write(Key key, HistoryEntry version) {
    bytesLeft -= Entry.heapBytes(key, version.value());
    return new Write(key, version.value());
  }
}
