package io.varve.storage.rocksdb;

import io.varve.storage.StorageRow;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Status;

/** Reads single keys and rows. Thread-safe; every call runs inside the barrier of its caller. */
final class RocksDbPointReads {
  /*
   * A seek uses options that all threads share, which saves two native objects a call. They limit
   * how many removed entries a seek skips, so that reading a missing key does not walk over
   * everything that a prune has removed after it. If the limit is reached, the seek is repeated
   * with an upper bound on the key.
   */

  private static final int SEEKS_IN_SMALL_MEMORY = 2;

  private final RocksDB db;
  private final RocksDbOptionsFactory options;
  private final ReadOptions shared;

  /** Permits for seeks; null if their number needs no limit. */
  private final @Nullable Semaphore seeks;

  RocksDbPointReads(RocksDB db, RocksDbOptionsFactory options, ReadOptions shared) {
    this.db = db;
    this.options = options;
    this.shared = shared;
    this.seeks = options.hasLittleMemory() ? new Semaphore(SEEKS_IN_SMALL_MEMORY) : null;
  }

  byte @Nullable [] get(ColumnFamilyHandle family, byte[] key) throws RocksDBException {
    return db.get(family, shared, key);
  }

  List<byte @Nullable []> getAll(ColumnFamilyHandle family, List<byte[]> keys)
      throws RocksDBException {
    List<byte[]> found =
        keys.size() == 1
            ? List.of()
            : db.multiGetAsList(shared, Collections.nCopies(keys.size(), family), keys);
    List<byte @Nullable []> values = new ArrayList<>(keys.size());
    for (int i = 0; i < keys.size(); i++) {
      // multiGetAsList also returns null for a read that has failed, which a single read reports.
      byte[] value = i < found.size() ? found.get(i) : null;
      values.add(value == null ? get(family, keys.get(i)) : value);
    }
    return values;
  }

  @Nullable StorageRow first(ColumnFamilyHandle family, byte[] from, byte[] to, int maxBytes)
      throws RocksDBException {
    if (seeks == null) {
      return seek(family, from, to, maxBytes);
    }
    seeks.acquireUninterruptibly();
    try {
      return seek(family, from, to, maxBytes);
    } finally {
      seeks.release();
    }
  }

  private @Nullable StorageRow seek(ColumnFamilyHandle family, byte[] from, byte[] to, int maxBytes)
      throws RocksDBException {
    try (RocksIterator cursor = db.newIterator(family, shared)) {
      return first(cursor, from, to, maxBytes);
    } catch (RocksDBException e) {
      if (RocksDbErrors.code(e) != Status.Code.Incomplete) {
        throw e;
      }
    }
    try (var bound = new Slice(to);
        ReadOptions bounded = options.read().setIterateUpperBound(bound);
        RocksIterator cursor = db.newIterator(family, bounded)) {
      return first(cursor, from, to, maxBytes);
    }
  }

  private static @Nullable StorageRow first(
      RocksIterator cursor, byte[] from, byte[] to, int maxBytes) throws RocksDBException {
    cursor.seek(from);
    if (!cursor.isValid()) {
      cursor.status();
      return null;
    }
    byte[] key = cursor.key();
    return Arrays.compareUnsigned(key, to) < 0
        ? new StorageRow(key, value(cursor, maxBytes))
        : null;
  }

  /** Copies at most {@code maxBytes} of the value that {@code cursor} is on. */
  static byte[] value(RocksIterator cursor, int maxBytes) {
    if (maxBytes == Integer.MAX_VALUE) {
      return cursor.value();
    }
    byte[] first = new byte[maxBytes];
    int length = cursor.value(ByteBuffer.wrap(first));
    return length < maxBytes ? Arrays.copyOf(first, length) : first;
  }
}
