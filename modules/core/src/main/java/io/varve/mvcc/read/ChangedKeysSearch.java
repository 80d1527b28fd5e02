package io.varve.mvcc.read;

import io.varve.log.LogRecord;
import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.ScanOptions;
import io.varve.model.Value;
import io.varve.model.history.ChangePage;
import io.varve.mvcc.index.FirstKeys;
import io.varve.mvcc.index.IndexReader;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the first keys of a range that were put or deleted above a revision, as they are at a
 * snapshot. Used once, by one thread.
 *
 * <p>The cost of reading the change index depends on the runs and the changes since the revision.
 * The cost of a scan depends on the number of keys in the range. Because neither cost is known in
 * advance, the two methods take turns, and the method that finishes first gives the result.
 */
final class ChangedKeysSearch {

  /** The {@link IndexReader#cost} that takes about as long as one step of the scan. */
  private static final long TURN_COST = 50_000;

  /** From this number of keys on, one cursor is cheaper than a lookup of each key. */
  private static final int MANY_KEYS = 1_000;

  private final VersionReader reader;
  private final VersionScan scan;
  private final KeyRange range;
  private final long since;
  private final ScanOptions options;
  private final long snapshot;

  /** At least the keys of one page and one more key, if there are so many. */
  private final FirstKeys written;

  /** The records above this revision were read from the memtables. */
  private long flushedUpTo;

  /** Whether only a scan can find the keys, as those of a deleted range that is not flushed. */
  private boolean needsScan;

  private boolean readsValues = true;
  private long indexPosition;
  private long allowedCost;

  ChangedKeysSearch(
      SnapshotManager snapshots, KeyRange range, long since, ScanOptions options, long snapshot) {
    this.reader = snapshots.reader();
    this.scan = snapshots.scan();
    this.range = range;
    this.since = since;
    this.options = options;
    this.snapshot = snapshot;
    this.written = new FirstKeys(range, options.reverse(), (keys, _) -> keys / 2 > options.limit());
    this.flushedUpTo = snapshot;
    this.indexPosition = since;
    // A run is read forwards, so a reverse page cannot end it early. The scan then goes first.
    this.allowedCost = options.reverse() ? -TURN_COST : 0;
    this.needsScan = since == 0; // every key has changed, so a scan passes over none
  }

  /** Returns the page, in which any value may be null. */
  ChangePage keys() {
    readsValues = false;
    return page();
  }

  ChangePage page() {
    reader.memTables().forEachAfter(since, this::addRecent);
    if (needsScan || flushedUpTo <= since) {
      return scanUnless(() -> !needsScan);
    }
    try (IndexReader index = IndexReader.open(reader.tables().storage())) {
      long upTo = Math.min(flushedUpTo, index.flushed());
      return scanUnless(() -> index.coveredAfter() <= since && readIndex(index, upTo));
    }
  }

  private boolean addRecent(LogRecord logged) {
    if (needsScan || logged.revision() > snapshot) {
      return false;
    }
    flushedUpTo = Math.min(flushedUpTo, logged.previous());
    for (KeyRange deleted : logged.deletedRanges()) {
      needsScan |= range.overlaps(deleted);
    }
    List<Write> writes = SortedWrites.near(logged.writes(), range);
    if (logged.writes() instanceof SortedWrites) { // a page needs only its first keys, and one more
      writes = options.reverse() ? writes.reversed() : writes;
      writes = writes.subList(0, (int) Math.min(writes.size(), options.limit() + 1L));
    }
    for (Write write : writes) {
      written.add(write.key(), logged.revision());
    }
    return true;
  }

  /**
   * Reads the index for one turn. Returns whether all written keys are known now. The oldest run
   * comes last: most of its entries may be too old, so the others first shorten the range.
   */
  private boolean readIndex(IndexReader index, long upTo) {
    if (upTo <= since) {
      return true;
    }
    allowedCost += TURN_COST;
    if (indexPosition == since) {
      long oldest = index.runAfter(since);
      indexPosition = oldest == 0 ? upTo : oldest;
    }
    while (indexPosition < upTo && index.cost() < allowedCost) {
      indexPosition = index.collectNextRun(indexPosition, upTo, written);
    }
    if (index.cost() >= allowedCost) {
      return false;
    }
    var _ = index.collectNextRun(since, upTo, written);
    return true;
  }

  /**
   * Scans in steps. Before each step, {@code otherTurn} may report that all written keys are known.
   */
  private ChangePage scanUnless(BooleanSupplier otherTurn) {
    var scanned = new VersionScan.Changes(options, reader.renewals(), since);
    KeyRange rest = range;
    while (rest != null && !rest.isEmpty() && !scanned.isFull()) {
      if (otherTurn.getAsBoolean()) {
        return readWritten();
      }
      rest = scan.step(rest, options, snapshot, scanned, null);
    }
    return scanned.page(range);
  }

  private ChangePage readWritten() {
    var changes = new VersionScan.Changes(options, reader.renewals(), since);
    List<Key> keys = written.sorted();
    boolean usesCursor =
        readsValues && keys.size() >= MANY_KEYS && !options.reverse() && options.keysOnly();
    try (LatestVersionCheck cursor = usesCursor ? reader.checkVersions(range, snapshot) : null) {
      for (Key key : keys) {
        Value value = cursor != null ? cursor.head(key) : readsValues ? lookUp(key) : null;
        if (!changes.take(key, written.lastChange(key), value)) {
          break;
        }
      }
    }
    return changes.page(range);
  }

  private @Nullable Value lookUp(Key key) {
    Entry entry = options.keysOnly() ? reader.head(key, snapshot) : reader.stored(key, snapshot);
    return entry == null ? null : entry.value();
  }
}
