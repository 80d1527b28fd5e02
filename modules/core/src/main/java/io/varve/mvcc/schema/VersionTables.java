package io.varve.mvcc.schema;

import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Invariant;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.storage.ColumnFamily;
import io.varve.storage.MergingIterator;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageRow;
import io.varve.storage.StorageService;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the flushed versions of a store, which lie in the current table and in the history (see
 * docs/internals/storage.md). All iterators show rows in the layout of {@link VersionedKeyCodec}.
 * Thread-safe; one thread at a time changes the tables.
 */
public final class VersionTables {
  /*
   * A version enters one table before it leaves the other. Two rules keep a reader from missing it:
   *
   *  - A flush moves versions to the history, so a reader looks at the current table first.
   *  - The current table does not say when a key was deleted. So `newest` rises before an ingestion,
   *    and a reader compares it with its snapshot after it has looked at the table.
   */

  private final StorageService storage;
  private final CurrentRowReader reader;
  private volatile TableState state;

  /** The current table reflects no commit above this revision. */
  private volatile long newest;

  /**
   * The state of a key from a revision on.
   *
   * @param revision the revision that wrote the value; without a value, a revision since which the
   *     key is absent
   * @param value null if the key is absent; may be a renewal
   */
  public record Version(long revision, @Nullable Value value) {
    /** A key that has never had a version. */
    public static final Version ABSENT = new Version(0, null);

    /** Whether the value is a {@linkplain CurrentRow pointer} into the history. */
    public boolean isPointer() {
      return value != null && value.renewedRevision() == revision;
    }
  }

  public VersionTables(StorageService storage) {
    this.storage = storage;
    this.reader = new CurrentRowReader(storage);
    this.state = TableState.read(storage);
    this.newest = state.flushed();
  }

  public StorageService storage() {
    return storage;
  }

  /** Returns the last known state. Reads nothing. */
  public TableState state() {
    return state;
  }

  /** Reads the state before a change, because a failed ingestion may still have taken effect. */
  public TableState reload() {
    state = TableState.read(storage);
    return state;
  }

  /** Commits an ingestion into the current table that ends with the row of {@code next}. */
  public void commit(SstIngestion current, TableState next) {
    newest = Math.max(newest, next.flushed());
    current.commit();
    state = next;
  }

  /** Returns the newest flushed version of a key. */
  public Version newest(Key key) {
    return versionOf(CurrentRow.find(storage, key));
  }

  /** Reads the row of a key in the background, together with others. Null if it is not live. */
  public CompletableFuture<@Nullable CurrentRow> readLater(Key key) {
    return reader.read(key);
  }

  /** Returns the version of a row that was just read. Null stands for a key without a row. */
  public Version versionOf(@Nullable CurrentRow row) {
    return row == null
        ? new Version(newest, null)
        : new Version(row.revision(), VersionValueCodec.decode(row.version()));
  }

  /**
   * Returns the flushed version of a key at a snapshot.
   *
   * @param maxBytes the bytes after which a row of the history is cut off
   */
  public Version at(Key key, long snapshot, int maxBytes) {
    Version current = newest(key);
    return current.revision() <= snapshot ? current : seek(key, snapshot, maxBytes);
  }

  private Version seek(Key key, long snapshot, int maxBytes) {
    StorageRow row =
        storage.firstUpTo(
            ColumnFamily.VERSIONS,
            VersionedKeyCodec.encode(key, snapshot),
            VersionedKeyCodec.upperBound(key),
            maxBytes);
    if (row == null) {
      return Version.ABSENT;
    }
    long revision = VersionedKeyCodec.revision(row.key());
    Invariant.check(
        revision <= snapshot,
        "a seek must not find a version above its snapshot",
        revision,
        snapshot);
    return new Version(revision, VersionValueCodec.decode(row.value()));
  }

  /** Returns the value that exactly {@code revision} wrote, or null if it is not stored. */
  public static @Nullable Value exactly(StorageService storage, Key key, long revision) {
    byte[] row = VersionedKeyCodec.encode(key, revision);
    byte[] version = storage.get(ColumnFamily.VERSIONS, row);
    if (version == null) {
      CurrentRow current = CurrentRow.find(storage, key);
      // A flush may have moved the version meanwhile, and it never moves back.
      version =
          current != null && current.revision() == revision && !current.isPointer()
              ? current.version()
              : storage.get(ColumnFamily.VERSIONS, row);
    }
    return version == null ? null : VersionValueCodec.decode(version);
  }

  /** Whether a version is stored. For maintenance, since no version may move meanwhile. */
  public static boolean contains(StorageService storage, Key key, long revision) {
    CurrentRow current = CurrentRow.find(storage, key);
    return (current != null && current.revision() == revision)
        || storage.get(ColumnFamily.VERSIONS, VersionedKeyCodec.encode(key, revision)) != null;
  }

  /**
   * Opens an iterator that gives the right live keys at a snapshot. It may lack tombstones and all
   * other versions.
   */
  public StorageIterator iterateLive(KeyRange range, long snapshot) {
    if (newest <= snapshot) {
      StorageIterator current = iterateCurrent(range);
      if (newest <= snapshot) {
        return current;
      }
      current.close();
    }
    return iterateAll(range);
  }

  /** Opens an iterator over the current table alone. */
  public StorageIterator iterateCurrent(KeyRange range) {
    return new CurrentIterator(storage, range);
  }

  /** Opens an iterator over all versions of a range. */
  public StorageIterator iterateAll(KeyRange range) {
    return union(storage, range);
  }

  /** Opens an iterator over all versions of a range of {@code storage}. */
  public static StorageIterator union(StorageService storage, KeyRange range) {
    StorageIterator current = new CurrentIterator(storage, range);
    try {
      return new MergingIterator(iterateHistory(storage, range), current);
    } catch (RuntimeException | Error e) {
      current.close();
      throw e;
    }
  }

  /** Opens an iterator over the history alone. */
  public static StorageIterator iterateHistory(StorageService storage, KeyRange range) {
    return storage.iterate(
        ColumnFamily.VERSIONS,
        VersionedKeyCodec.lowerBound(range),
        VersionedKeyCodec.upperBound(range));
  }

  /** Rewrites the files of a range in both tables, without their removed and replaced rows. */
  public static void compact(StorageService storage, KeyRange range) {
    byte[] from = VersionedKeyCodec.lowerBound(range);
    byte[] to = VersionedKeyCodec.upperBound(range);
    storage.compact(ColumnFamily.CURRENT, CurrentRow.bound(from), CurrentRow.bound(to));
    storage.compact(ColumnFamily.VERSIONS, from, to);
  }
}
