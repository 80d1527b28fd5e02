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
 * samples show how many of them a key has. Exact in a small store.
 */
public final class KeyCountEstimator {
  private static final int SAMPLES = 16;
  private static final int SAMPLE_ROWS = 256;

  private final StorageService storage;
  private long rows;
  private long keys;

  private KeyCountEstimator(StorageService storage) {
    this.storage = storage;
  }

  /** Reads a few thousand rows at most. If they cannot be read, each version counts as a key. */
  public static long of(StorageService storage) {
    KeyCountEstimator estimate = new KeyCountEstimator(storage);
    try {
      boolean all = estimate.count(VersionedKeyCodec.FIRST_VERSION, SAMPLES * SAMPLE_ROWS);
      return all ? estimate.keys : estimate.extrapolate();
    } catch (StoreException e) {
      if (e.code() != ErrorCode.STORAGE_CORRUPTED && e.code() != ErrorCode.STORAGE_IO) {
        throw e;
      }
      return storage.stats().estimatedVersions();
    }
  }

  private long extrapolate() {
    List<byte[]> starts = new ArrayList<>(storage.sampleKeys(ColumnFamily.VERSIONS));
    starts.sort(Arrays::compareUnsigned);
    int stride = Math.max(1, starts.size() / SAMPLES);
    if (!starts.isEmpty()) {
      // What was counted at the beginning would outweigh the samples.
      rows = 0;
      keys = 0;
    }
    for (int i = 0; i < starts.size(); i += stride) {
      count(starts.get(i), SAMPLE_ROWS);
    }
    double keysPerRow = (double) keys / rows;
    return Math.round(storage.stats().estimatedVersions() * keysPerRow);
  }

  /** Counts up to {@code limit} rows from {@code start} on. Returns true if there are no more. */
  private boolean count(byte[] start, int limit) {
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
      return !cursor.valid();
    }
  }
}
