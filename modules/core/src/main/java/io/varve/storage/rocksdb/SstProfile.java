package io.varve.storage.rocksdb;

import org.rocksdb.TableProperties;

/**
 * The sizes of an SST file that decide how much memory it takes to write its rows again. RocksDB
 * holds the index and the filter of a file in native memory until the file is finished.
 *
 * @param keyBytes the length of a typical key
 * @param rawBytes the bytes of all keys and values
 * @param dataBytes the bytes of the rows on disk
 * @param indexBytes the bytes of the index as it is, without compression
 */
record SstProfile(long rows, long keyBytes, long rawBytes, long dataBytes, long indexBytes) {
  /** From this length on, keys are a considerable part of a block of the usual size. */
  private static final int LONG_KEY_BYTES = 256;

  /** RocksDB builds two variants of an index, each in buffers that grow by doubling. */
  private static final int MEMORY_PER_INDEX_BYTE = 4;

  static SstProfile of(TableProperties file) {
    // Many short keys can hide long keys in the average, but not in the index.
    long keyBytes =
        Math.max(
            file.getRawKeySize() / Math.max(1, file.getNumEntries()),
            file.getIndexSize() / Math.max(1, file.getNumDataBlocks()));
    return new SstProfile(
        file.getNumEntries(),
        keyBytes,
        file.getRawKeySize() + file.getRawValueSize(),
        file.getDataSize(),
        file.getIndexSize());
  }

  /** Returns the memory that a writer needs for an index and for the filter of so many rows. */
  static long memoryBytes(long indexBytes, long rows) {
    return MEMORY_PER_INDEX_BYTE * indexBytes
        + rows * RocksDbOptionsFactory.FILTER_BITS_PER_KEY / Byte.SIZE;
  }

  /** Returns the memory that it takes to write these rows into one file with such blocks. */
  long memoryBytes(long blockBytes) {
    return memoryBytes(indexBytes(blockBytes), rows);
  }

  /** Returns the size at which a file of such rows has taken {@code memoryBytes} to write. */
  long fileBytes(long blockBytes, long memoryBytes) {
    double bytes = (double) dataBytes + indexBytes(blockBytes);
    return (long) (bytes * memoryBytes / Math.max(1, memoryBytes(blockBytes)));
  }

  /**
   * Counts a whole long key for each block. The present index may be smaller, but RocksDB cannot
   * shorten its entries once a compaction has put two versions of each key side by side.
   */
  private long indexBytes(long blockBytes) {
    return keyBytes < LONG_KEY_BYTES
        ? indexBytes
        : keyBytes * Math.min(rows, Math.ceilDiv(rawBytes, blockBytes));
  }
}
