package io.varve.mvcc.read;

import io.varve.model.ErrorCode;
import io.varve.model.StoreException;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Estimates how many keys have flushed versions. The engine estimates the number of versions, and
 * samples show how many of them a key has. Exact for up to 4,096 keys, however long their
 * histories.
 */
public final class KeyCountEstimator {
  private static final int SAMPLES = 16;
  private static final int SAMPLE_ROWS = 256;
  private static final int MAX_EXACT_KEYS = 4096;

  private final StorageService storage;
  private long rows;
  private long keys;

  private KeyCountEstimator(StorageService storage) {
    this.storage = storage;
  }

  /** Reads a few thousand rows at most. If they cannot be read, each version counts as a key. */
  public static long of(StorageService storage) {
    try {
      long counted = countKeys(storage, MAX_EXACT_KEYS + 1);
      return counted <= MAX_EXACT_KEYS ? counted : new KeyCountEstimator(storage).extrapolate();
    } catch (StoreException e) {
      if (e.code() != ErrorCode.STORAGE_CORRUPTED && e.code() != ErrorCode.STORAGE_IO) {
        throw e;
      }
      return storage.stats().estimatedVersions();
    }
  }

  /** Counts keys up to {@code limit}, and seeks past their older versions. */
  private static long countKeys(StorageService storage, int limit) {
    long keys = 0;
    try (StorageIterator cursor = storage.iterate(ColumnFamily.VERSIONS)) {
      cursor.seek(VersionedKeyCodec.FIRST_VERSION);
      for (; keys < limit && cursor.valid(); keys++) {
        byte[] above = VersionedKeyCodec.upperBound(VersionedKeyCodec.key(cursor.key()));
        cursor.next();
        if (cursor.valid() && Arrays.compareUnsigned(cursor.key(), above) < 0) {
          cursor.seek(above);
        }
      }
    }
    return keys;
  }

  private long extrapolate() {
    List<byte[]> starts = new ArrayList<>(storage.sampleKeys(ColumnFamily.VERSIONS));
    starts.sort(Arrays::compareUnsigned);
    int stride = Math.max(1, starts.size() / SAMPLES);
    if (starts.isEmpty()) {
      sample(VersionedKeyCodec.FIRST_VERSION, SAMPLES * SAMPLE_ROWS);
    }
    for (int i = 0; i < starts.size(); i += stride) {
      sample(starts.get(i), SAMPLE_ROWS);
    }
    double keysPerRow = (double) keys / rows;
    return Math.round(storage.stats().estimatedVersions() * keysPerRow);
  }

  /** Counts up to {@code limit} rows from {@code start} on, and their keys. */
  private void sample(byte[] start, int limit) {
    try (StorageIterator cursor = storage.iterate(ColumnFamily.VERSIONS)) {
      cursor.seek(
          Arrays.compareUnsigned(start, VersionedKeyCodec.FIRST_VERSION) < 0
              ? VersionedKeyCodec.FIRST_VERSION
              : start);
      byte[] current = {};
      for (int i = 0; i < limit && cursor.valid(); i++) {
        rows++;
        byte[] row = cursor.key();
        if (!VersionedKeyCodec.belongsTo(row, current)) {
          keys++;
          current = VersionedKeyCodec.prefix(row);
        }
        cursor.next();
      }
    }
  }
}
