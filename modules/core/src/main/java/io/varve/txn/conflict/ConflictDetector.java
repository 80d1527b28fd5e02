package io.varve.txn.conflict;

import io.varve.commit.CommitPipeline;
import io.varve.log.Commit;
import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.memtable.MemTables;
import io.varve.memtable.WriteInRange;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.Revision;
import io.varve.txn.buffer.TransactionBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds the conflicts that keep a transaction from committing. Thread-safe. */
public record ConflictDetector(CommitPipeline commits) {
  /*
   * Backward validation, first committer wins (Kung and Robinson, "On Optimistic Methods for
   * Concurrency Control", 1981). A transaction is refused if a key it wrote, or under SERIALIZABLE
   * a key or range it read, was written by a commit that was ordered after its snapshot. Its reads
   * are then still valid at its place in the order: running it alone at that point would have given
   * the same result. Ranges are checked as ranges: remembering only the keys that a scan returned
   * would let phantoms through.
   *
   * The check runs on the commits in the memtables, never on the disk. These include ordered commits
   * that are not yet logged or visible: if one of them is lost in a crash, so is everything that
   * was ordered after it.
   *
   * It runs twice: before the commit lock, over all commits ordered by then, and under the lock,
   * over the few ordered since. So checking a transaction with a large footprint does not block the
   * others: it looks up the keys of those commits in its own, if they are fewer.
   */
  private static final int MAX_REPORTED = 16;

  /**
   * Returns the conflicts of a transaction with commits above {@code checked}, or an empty list.
   *
   * @param snapshot the revision that the transaction read
   * @param checked the revision up to which commits were checked already; the snapshot at first
   */
  public List<Conflict> find(TransactionBuffer buffer, long snapshot, long checked) {
    MemTables recent = commits.memTables();
    long horizon = recent.conflictHorizon();
    if (snapshot < horizon) {
      return List.of(Conflict.of(null, ConflictKind.TOO_OLD, snapshot, horizon));
    }
    long ordered = commits.lastOrdered();
    if (ordered <= checked) {
      return List.of();
    }
    List<Conflict> found = new ArrayList<>(0);
    if (buffer.keyCount() >= SortedWrites.MIN_WRITES && hasFewerKeys(checked, buffer.keyCount())) {
      recent.forEachAfter(
          checked,
          logged -> {
            for (KeyRange range : logged.deletedRanges()) {
              Key key = buffer.anyKeyIn(range);
              if (key != null) {
                add(found, key, kindOf(key, buffer), snapshot, logged.revision());
              }
            }
            for (Write write : logged.writes()) {
              if (buffer.isRead(write.key()) || buffer.written(write.key()) != null) {
                add(found, write.key(), kindOf(write.key(), buffer), snapshot, logged.revision());
              }
            }
            return logged.revision() < ordered;
          });
    } else {
      for (Key key : buffer.keysWritten()) {
        add(found, key, kindOf(key, buffer), snapshot, recent.newestAbove(key, checked));
      }
      for (Key key : buffer.keysRead()) {
        if (buffer.written(key) == null) {
          add(found, key, ConflictKind.READ_WRITE, snapshot, recent.newestAbove(key, checked));
        }
      }
    }
    KeyRanges deleted = buffer.deletedKeys();
    for (KeyRange range : deleted.ranges()) {
      add(found, ConflictKind.WRITE_WRITE, snapshot, recent.newestIn(range, checked));
    }
    for (KeyRange range : buffer.rangesRead()) {
      if (!deleted.cover(range)) {
        add(found, ConflictKind.RANGE, snapshot, recent.newestIn(range, checked));
      }
    }
    return List.copyOf(found);
  }

  private static ConflictKind kindOf(Key key, TransactionBuffer buffer) {
    return buffer.isRead(key) ? ConflictKind.READ_WRITE : ConflictKind.WRITE_WRITE;
  }

  /** Whether the commits above a revision have written fewer keys than this. */
  private boolean hasFewerKeys(long after, int keys) {
    long[] left = {keys};
    commits
        .memTables()
        .forEachAfter(
            after,
            logged -> {
              left[0] -= logged.writes().size();
              return left[0] > 0;
            });
    return left[0] > 0;
  }

  private void add(
      List<Conflict> found, ConflictKind kind, long snapshot, @Nullable WriteInRange write) {
    if (write != null) {
      add(found, write.key(), kind, snapshot, write.revision());
    }
  }

  private void add(List<Conflict> found, Key key, ConflictKind kind, long snapshot, long revision) {
    if (revision == 0 || found.size() >= MAX_REPORTED) {
      return;
    }
    @Nullable Commit other = commits.memTables().commit(revision);
    found.add(
        new Conflict(
            key,
            kind,
            new Revision(snapshot),
            new Revision(revision),
            other == null ? null : other.provenance().transactionId(),
            other == null ? null : other.provenance().label()));
  }
}
