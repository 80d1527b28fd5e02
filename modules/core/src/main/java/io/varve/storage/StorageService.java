package io.varve.storage;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.api.StoreException;
import io.varve.model.status.StorageStats;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * An embedded, ordered key-value engine with a write-ahead log.
 *
 * <p>Thread-safe. Every call may throw {@code STORE_UNAVAILABLE} once {@link #close()} has begun,
 * {@code STORAGE_IO} if the file system fails and {@code STORAGE_CORRUPTED} if a file is damaged.
 * Keys are ordered as unsigned bytes.
 *
 * <p>{@link ColumnFamily#CURRENT} and {@link ColumnFamily#VERSIONS} change only through {@link
 * #ingest}, because an ingestion that overlaps a memtable would stall all writers while the
 * memtable is flushed. {@link ColumnFamily#META} changes only through {@link #write}.
 *
 * <p>The bean of this type is a {@link ReadOnlyStorage} of the store that is open now, whose {@link
 * #close()} does nothing.
 */
public interface StorageService extends AutoCloseable {
  /** Applies {@code batch} atomically; it is on stable storage when the call returns. */
  void write(StorageBatch batch);

  /** Begins an ingestion of sorted data into {@code family}, which is not {@code META}. */
  SstIngestion ingest(ColumnFamily family);

  /** Returns the value of {@code key}, or null. */
  byte @Nullable [] get(ColumnFamily family, byte[] key);

  /** Returns the value of each key, or null. The keys need not be read at the same moment. */
  default List<byte @Nullable []> getAll(ColumnFamily family, List<byte[]> keys) {
    return keys.stream().<byte @Nullable []>map(key -> get(family, key)).toList();
  }

  /**
   * Returns the first row at or above {@code from} and below {@code to}, or null. Takes one seek.
   */
  @Nullable StorageRow first(ColumnFamily family, byte[] from, byte[] to);

  /** Returns the row that {@link #first} finds, with at most {@code maxBytes} of its value. */
  default @Nullable StorageRow firstUpTo(
      ColumnFamily family, byte[] from, byte[] to, int maxBytes) {
    StorageRow row = first(family, from, to);
    return row == null || row.value().length <= maxBytes
        ? row
        : new StorageRow(row.key(), Arrays.copyOf(row.value(), maxBytes));
  }

  /**
   * Opens a cursor over the rows that {@code family} has now, at or above {@code from} and below
   * {@code to}. A null bound leaves that side open. Bounds keep the cursor from walking over the
   * removed rows of its neighbors.
   */
  StorageIterator iterate(ColumnFamily family, byte @Nullable [] from, byte @Nullable [] to);

  /** Opens a cursor over the rows that begin with {@code prefix}, which is not empty. */
  default StorageIterator iterate(ColumnFamily family, byte[] prefix) {
    Key end = KeyRange.prefix(Key.wrap(prefix)).end();
    return iterate(family, prefix, end == null ? null : end.array());
  }

  /** Opens a cursor over all rows of {@code family}. */
  default StorageIterator iterate(ColumnFamily family) {
    return iterate(family, null, null);
  }

  /**
   * Estimates the bytes on disk of the ingested rows at or above {@code from} and below {@code to},
   * which may include removed rows. RocksDB reads only the indexes of its files for that.
   */
  default long approximateBytes(ColumnFamily family, byte[] from, byte[] to) {
    long bytes = 0;
    try (StorageIterator rows = iterate(family, from, to)) {
      for (rows.seekToFirst(); rows.valid(); rows.next()) {
        bytes += rows.key().length + rows.valueBytes();
      }
    }
    return bytes;
  }

  /**
   * Compacts all of {@code family} to free the space of removed entries. Blocks until it is done.
   */
  default void compact(ColumnFamily family) {
    compact(family, null, null);
  }

  /**
   * Compacts like {@link #compact(ColumnFamily)}, but only the files with rows in a range; a null
   * bound means that the range is unbounded on that side.
   */
  void compact(ColumnFamily family, byte @Nullable [] first, byte @Nullable [] last);

  /**
   * Starts or stops letting more ingestions accumulate before they are compacted. Postponing saves
   * writes, but slows down seeks. The setting is a hint, which is forgotten when the engine is
   * reopened.
   */
  default void postponeCompaction(boolean postpone) {}

  /**
   * Copies the database, as of one moment during the call, to {@code directory}, which must not
   * exist yet. Files that never change are linked, or copied if the directory is on another file
   * system. The copy is a complete database; to make it survive a power failure, the caller must
   * sync its files.
   */
  void checkpoint(Path directory);

  /** Returns the manifest, and then the SST files of all column families, oldest first. */
  default List<StorageFile> files() {
    return List.of();
  }

  /**
   * Returns the names of the files with rows that are on the disk but not part of the database.
   * These are replaced files that a cursor still uses, and files that are being written.
   */
  default Set<String> unlistedFiles() {
    return Set.of();
  }

  /**
   * Reads every block of one of the {@link #files}, bypassing the engine's cache, and verifies its
   * checksum. The write-ahead logs are verified with the manifest. Does nothing if the engine has
   * replaced the file meanwhile. Delays no other call, not even {@link #close}.
   */
  default void verify(StorageFile file) {}

  /** Returns the current statistics of the engine. */
  StorageStats stats();

  /**
   * Returns the first {@code STORAGE_CORRUPTED} that a call or a background compaction has met
   * since the engine was opened, or null. Once this method has reported a damaged SST file, the
   * engine also reports the file after each later opening, and compacts nothing, until the file is
   * intact or deleted.
   */
  default @Nullable StoreException damage() {
    return null;
  }

  /** Refuses new calls, waits for running ones, and closes the engine. Idempotent. */
  @Override
  void close();
}
