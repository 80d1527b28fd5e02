package io.varve.mvcc.flush;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.mvcc.cache.ReadCache;
import io.varve.mvcc.prune.FlushIndexer;
import io.varve.mvcc.prune.GarbageCompactor;
import io.varve.mvcc.prune.PruneSafePoint;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.TableState;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.Flush;
import io.varve.storage.SortedRowWriter;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Supplier;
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
  private final StorageService storage;
  private final SstIngestion history;
  private final SstIngestion current;
  private final ReadCache cache;
  private final Supplier<CurrentLookup> lookups;

  /** A load does not push out what was read, and only updates the keys that are cached. */
  private final boolean isLoad;

  private final boolean skipsCache;
  private final TableState before;
  private final GarbageCompactor garbage;
  private final Flush flush;

  private final List<Writer> writers = new ArrayList<>();
  private final long markerBytes;

  /**
   * Begins a flush of these memtables.
   *
   * @param safePoint null unless the flush leaves versions out
   */
  FlushIngestion(
      VersionTables tables,
      SstIngestion history,
      SstIngestion current,
      Flush flush,
      GarbageCompactor garbage,
      ReadCache cache,
      Supplier<CurrentLookup> lookups,
      @Nullable PruneSafePoint safePoint) {
    this.tables = tables;
    this.storage = tables.storage();
    this.history = history;
    this.current = current;
    this.flush = flush;
    this.garbage = garbage;
    this.cache = cache;
    this.lookups = lookups;
    this.isLoad = flush.memTables().isLoad();
    this.skipsCache = isLoad && cache.staysEmpty();
    this.before = tables.reload();
    if (safePoint != null) {
      safePoint.addTo(history);
    }
    long start = history.bytes();
    PreparedVersions.announce(storage, history, flush.memTables().lastRevision());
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
    long keys = before.keys() + writers.stream().mapToLong(writer -> writer.addedKeys).sum();
    long freedBytes = flush.writeCurrentRows(writers.getLast().currentRows);
    var after = new TableState(flush.memTables().lastRevision(), keys);
    after.addTo(writers.getLast().currentRows);
    tables.commit(current, after);
    writers.forEach(Writer::reportGarbage);
    garbage.addFinishedJobs(freedBytes);
  }

  @Override
  public void close() {
    writers.forEach(writer -> writer.lookup.close());
  }

  private record Waiting(Key key, long revision, @Nullable Value value) {}

  /** Takes the versions of rising keys, the newest version of each key first. */
  final class Writer {
    private final SortedRowWriter historyRows;
    private final SortedRowWriter currentRows;
    private final FlushIndexer.Writer index;
    private final CurrentLookup lookup = lookups.get();
    private final List<Waiting> window = new ArrayList<>();
    private long windowBytes;
    private @Nullable Key lastKey;
    private long lastRevision;

    /** The version of the last key that follows its new versions into the history, or null. */
    private @Nullable CurrentRow replaced;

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

    void put(Key key, long revision, @Nullable Value value) {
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
