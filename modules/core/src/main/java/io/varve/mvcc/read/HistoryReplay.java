package io.varve.mvcc.read;

import io.varve.log.Commit;
import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.Change;
import io.varve.model.history.ChangePage;
import io.varve.model.history.HistoryEntry;
import io.varve.model.history.Provenance;
import io.varve.mvcc.index.IndexReader;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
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
  private static final int MAX_COMMITS = 4096;

  /** A commit cannot be split, so it may take this many times the heap of a batch. */
  private static final int SINGLE_COMMIT_FACTOR = 4;

  private final SnapshotManager snapshots;
  private final KeyRange range;
  private final long after;
  private final NavigableMap<Long, Commit> commits = new TreeMap<>();
  private final long maxBytes;
  private long bytesLeft;

  /** Prepares to read the changes above {@code after}, in a batch of about {@code maxBytes}. */
  HistoryReplay(SnapshotManager snapshots, KeyRange range, long after, long maxBytes) {
    this.snapshots = snapshots;
    this.range = range;
    this.after = after;
    this.maxBytes = maxBytes;
  }

  /**
   * Returns the first changes, or all up to {@code base}; returns null if the first commit is too
   * large, or if changes may be missing.
   */
  CommitReader.@Nullable Batch readUpTo(long base) {
    long safePoint = safePoint();
    try {
      if (safePoint <= after) {
        return firstChanges(base);
      }
      try (Snapshot end = snapshots.at(new Revision(Math.max(base, safePoint)))) {
        return isUntouchedKey(end)
            ? new CommitReader.Batch(List.of(), end.revision().value())
            : null;
      }
    } catch (StoreException e) {
      if (e.code() != ErrorCode.REVISION_PRUNED && e.code() != ErrorCode.REVISION_LOST) {
        throw e;
      }
      return safePoint() > safePoint ? readUpTo(base) : null; // prune overtook it
    }
  }

  private CommitReader.@Nullable Batch firstChanges(long base) {
    List<Long> ends = maxBytes == 0 ? List.of(base) : firstCommitsAnd(base);
    for (int count = ends.size(); count > 0; count /= 2) {
      commits.clear();
      bytesLeft = count == 1 ? SINGLE_COMMIT_FACTOR * maxBytes : maxBytes;
      try (Snapshot end = snapshots.at(new Revision(ends.get(count - 1)))) {
        if (addChanges(end)) {
          return safePoint() <= after
              ? new CommitReader.Batch(List.copyOf(commits.values()), end.revision().value())
              : readUpTo(base);
        }
      }
    }
    return null;
  }

  /** Returns the first revisions at which a batch may end, by the change index. */
  private List<Long> firstCommitsAnd(long base) {
    NavigableSet<Long> ends = new TreeSet<>(Set.of(base));
    try (IndexReader index = IndexReader.open(snapshots.scan().tables().storage())) {
      for (long run = index.runAfter(after);
          run != 0;
          run = run < ends.last() ? index.runAfter(run) : 0) {
        index.visit(
            run,
            range,
            entry -> {
              long revision = entry.revision();
              if (revision > after
                  && revision < ends.last()
                  && ends.add(revision)
                  && ends.size() > MAX_COMMITS) {
                ends.removeLast();
              }
              return true;
            });
      }
    }
    return List.copyOf(ends);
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
            snapshots.revisionBefore(revision),
            version.time().toEpochMilli(),
            new Provenance(null, null, version.attribution()),
            new ArrayList<>(1));
    bytesLeft -= commit.heapBytes();
    return commit;
  }

  private Write write(Key key, HistoryEntry version) {
    bytesLeft -= Entry.heapBytes(key, version.value());
    return new Write(key, version.value());
  }
}
