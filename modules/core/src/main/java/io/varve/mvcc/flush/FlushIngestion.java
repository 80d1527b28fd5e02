package io.varve.mvcc.flush;

import io.varve.log.LogRecord;
import io.varve.log.codec.VersionValueCodec;
import io.varve.memtable.ImmutableMemTables.KeyVisitor;
import io.varve.memtable.VersionNode;
import io.varve.model.Key;
import io.varve.model.Revision;
import io.varve.model.Value;
import io.varve.mvcc.cache.ReadCache;
import io.varve.mvcc.prune.FlushIndexer;
import io.varve.mvcc.prune.GarbageCompactor;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.TableState;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.Flush;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.SstIngestion;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Distributes the versions of one flush between the current table and the history, and moves the
 * versions that they replace to the history. The change index and the read cache learn of each
 * version on the way. Each writer is used by one thread.
 */
final class FlushIngestion implements AutoCloseable {
  /** Growth for which a flush does not look at the free space; the disk's reserve covers it. */
  private static final long UNCHECKED_BYTES = 1 << 20;

  /** The rows that so many versions replace are looked up together. */
  private static final int WINDOW_VERSIONS = 128;

  private static final long WINDOW_BYTES = 1 << 20;

  private final VersionTables tables;
  private final SstIngestion history;
  private final SstIngestion current;
  private final ReadCache cache;
  private final boolean isCacheCurrent;
  private final @Nullable FlushCollapse collapse;

  /** A load does not push out what was read, and only updates the keys that are cached. */
  private final boolean isLoad;

  private final boolean skipsCache;
  private final TableState before;
  private final GarbageCompactor garbage;
  private final Flush flush;

  private final List<Writer> writers = new ArrayList<>();
  private final long markerBytes;
  private long ingestedBytes;

  /**
   * Begins an attempt of a flush.
   *
   * @param isCacheCurrent false after a failed attempt, when the cache may differ from the tables
   * @param collapse null unless the flush leaves versions out
   */
  FlushIngestion(
      VersionTables tables,
      SstIngestion history,
      SstIngestion current,
      Flush flush,
      GarbageCompactor garbage,
      ReadCache cache,
      boolean isCacheCurrent,
      @Nullable FlushCollapse collapse) {
    this.tables = tables;
    this.history = history;
    this.current = current;
    this.flush = flush;
    this.garbage = garbage;
    this.cache = cache;
    this.isCacheCurrent = isCacheCurrent;
    this.collapse = collapse;
    this.isLoad = flush.memTables().isLoad();
    this.skipsCache = isLoad && cache.staysEmpty();
    this.before = tables.reload();
    if (collapse != null) {
      collapse.safePoint().addTo(history);
    }
    long start = history.bytes();
    PreparedVersions.announce(tables.storage(), history, flush.memTables().lastRevision());
    markerBytes = history.bytes() - start;
  }

  /** Returns a writer for rising keys. A second writer takes higher keys. */
  Writer newWriter(FlushIndexer.Writer index) {
    writers.add(
        writers.isEmpty()
            ? new Writer(history, current, index)
            : new Writer(history.rest(), current.rest(), index));
    return writers.getLast();
  }

  /** Ends the writers. Returns false if the replaced versions do not fit on the disk. */
  boolean finish() {
    for (Writer writer : writers) {
      writer.writeWindow();
      writer.moveReplaced();
    }
    close();
    return writers.stream().allMatch(Writer::hasRoom);
  }

  void commit() {
    if (history.bytes() > markerBytes) {
      history.commit();
    }
    long keys = before.keys() + sum(writer -> writer.addedKeys);
    long freedBytes = flush.writeCurrentRows(writers.getLast().currentRows);
    var after = new TableState(flush.memTables().lastRevision(), keys);
    after.addTo(writers.getLast().currentRows);
    tables.commit(current, after);
    writers.forEach(Writer::reportGarbage);
    garbage.addFinishedJobs(freedBytes);
    ingestedBytes = history.bytes() + current.bytes();
  }

  /** Describes the flush after its {@link #commit}. */
  FlushResult result(Duration took) {
    return new FlushResult(
        new Revision(flush.memTables().lastRevision()),
        flush.memTables().recordCount() - flush.changes(LogRecord.class).size(),
        sum(writer -> writer.visitedKeys),
        sum(writer -> writer.written),
        sum(writer -> writer.collapsed),
        ingestedBytes,
        took);
  }

  private long sum(ToLongFunction<Writer> count) {
    return writers.stream().mapToLong(count).sum();
  }

  @Override
  public void close() {
    writers.forEach(writer -> writer.lookup.close());
  }

  private record Waiting(Key key, long revision, @Nullable Value value) {}

  /** Takes the versions of rising keys, the newest version of each key first. */
  final class Writer implements KeyVisitor {
    private final SortedRowWriter historyRows;
    private final SortedRowWriter currentRows;
    private final FlushIndexer.Writer index;
    private final CurrentLookup lookup = new CurrentLookup(tables, isCacheCurrent ? cache : null);
    private final List<Waiting> window = new ArrayList<>();
    private long windowBytes;
    private @Nullable Key lastKey;
    private long lastRevision;

    /** The version of the last key that follows its new versions into the history, or null. */
    private @Nullable CurrentRow replaced;

    private long visitedKeys;
    private long written;
    private long collapsed;
    private long addedKeys;
    private @Nullable Key firstShrunk;
    private @Nullable Key lastShrunk;

    /**
     * By how much the replaced values exceed the new values. These bytes are stored twice for now.
     */
    private long shrunkBytes;

    private long maxShrunkBytes = UNCHECKED_BYTES;
    private boolean hasCheckedSpace;

    Writer(SortedRowWriter historyRows, SortedRowWriter currentRows, FlushIndexer.Writer index) {
      this.historyRows = historyRows;
      this.currentRows = currentRows;
      this.index = index;
    }

    /** Writes the versions of a key that are kept. */
    @Override
    public void visit(Key key, List<VersionNode> newestFirst) {
      visitedKeys++;
      if (collapse == null || newestFirst.size() == 1) {
        for (int i = 0; i < newestFirst.size(); i++) {
          put(key, newestFirst.get(i).revision(), newestFirst.get(i).value());
        }
        return;
      }
      long earlier = written;
      var _ =
          collapse.forEachKept(key, newestFirst, kept -> put(key, kept.revision(), kept.value()));
      collapsed += newestFirst.size() - (written - earlier);
    }

    void put(Key key, long revision, @Nullable Value value) {
      written++;
      window.add(new Waiting(key, revision, value));
      windowBytes += value == null ? 0 : value.length();
      if (window.size() == WINDOW_VERSIONS || windowBytes >= WINDOW_BYTES) {
        writeWindow();
      }
    }

    private void writeWindow() {
      List<Key> keys = new ArrayList<>(window.size());
      for (Waiting version : window) {
        if (!version.key.equals(keys.isEmpty() ? lastKey : keys.getLast())) {
          keys.add(version.key);
        }
      }
      Iterator<@Nullable CurrentRow> found = lookup.findAll(keys).iterator();
      for (Waiting version : window) {
        boolean isNewest = !version.key.equals(lastKey);
        if (isNewest) {
          moveReplaced();
          replaced = found.next();
        }
        write(version.key, version.revision, version.value, isNewest);
      }
      window.clear();
      windowBytes = 0;
    }

    private void write(Key key, long revision, @Nullable Value value, boolean isNewest) {
      lastKey = key;
      lastRevision = revision;
      index.add(key, revision, value == null);
      byte[] version = VersionValueCodec.encode(value);
      if (!isNewest || !makeCurrent(key, version)) {
        byte[] row = VersionedKeyCodec.encode(key, revision);
        historyRows.put(row, version);
        if (!isNewest || value == null) {
          index.addHistory(row.length + version.length);
        }
      }
      if (isNewest && !skipsCache) { // after the lookup, which may use the cache
        cache.replace(key, revision, value, !isLoad && value != null);
      }
    }

    /** Updates the current table. Returns whether that table now has the whole version. */
    private boolean makeCurrent(Key key, byte[] version) {
      byte[] rowKey = CurrentRow.key(key);
      int shrinkage =
          replaced == null ? 0 : ValueRelocation.freedBytes(replaced.version()) - version.length;
      if (shrinkage > 0) {
        shrunkBytes += shrinkage;
        firstShrunk = firstShrunk == null ? key : firstShrunk;
        lastShrunk = key;
      }
      if (VersionValueCodec.decodeHead(version) == null) {
        if (replaced != null) {
          currentRows.delete(rowKey);
          addedKeys--;
        }
        return false;
      }
      CurrentRow next = CurrentRow.of(lastRevision, version);
      currentRows.put(rowKey, next.encode());
      addedKeys += replaced == null ? 1 : 0;
      return !next.isPointer();
    }

    void moveReplaced() {
      CurrentRow old = replaced;
      replaced = null;
      // A version that is not older comes from an earlier attempt of this flush.
      if (old != null && lastKey != null && old.revision() < lastRevision) {
        byte[] row = VersionedKeyCodec.encode(lastKey, old.revision());
        index.addHistory(row.length + old.versionBytes());
        if (!old.isPointer() && hasRoom()) {
          historyRows.put(row, old.version());
        }
      }
    }

    void reportGarbage() {
      if (firstShrunk != null && lastShrunk != null) {
        garbage.addShrunk(shrunkBytes, firstShrunk, lastShrunk);
      }
    }

    /** Once false, it stays false. */
    boolean hasRoom() {
      if (shrunkBytes > maxShrunkBytes && !hasCheckedSpace) {
        hasCheckedSpace = true;
        maxShrunkBytes += garbage.headroomBytes() / writers.size();
      }
      return shrunkBytes <= maxShrunkBytes;
    }
  }
}
