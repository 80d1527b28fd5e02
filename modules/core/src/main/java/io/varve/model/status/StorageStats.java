package io.varve.model.status;

/**
 * The statistics of a storage engine at one moment, for status, health and metrics. A figure that
 * the engine does not provide is zero.
 *
 * @param estimatedVersions entries in the column family of versions, estimated
 * @param liveSstBytes bytes of SST files that hold live data
 * @param totalSstBytes bytes of all SST files on disk
 * @param diskFreeBytes bytes that this process can still use on the file system of the store
 * @param backgroundErrors background errors since the store was opened
 * @param compactions the running and the pending compactions
 * @param memory the use of native memory
 * @param tickers the counters of the engine
 */
public record StorageStats(
    long estimatedVersions,
    long liveSstBytes,
    long totalSstBytes,
    long diskFreeBytes,
    long backgroundErrors,
    Compactions compactions,
    Memory memory,
    EngineTickers tickers) {
  /**
   * The running and the pending compactions.
   *
   * @param level0Files files of the column family of versions at level 0
   * @param level0RoomBytes bytes that a compaction of all of level 0 writes before it frees any
   *     space
   * @param pendingBytes bytes that compaction still has to rewrite
   * @param running running compactions
   */
  public record Compactions(
      long level0Files, long level0RoomBytes, long pendingBytes, long running) {}

  /**
   * The native memory of the engine, and the objects that keep it in use.
   *
   * @param memtableBytes bytes of memtables that are not flushed or are still pinned
   * @param blockCacheBytes bytes in the block cache
   * @param blockCachePinnedBytes bytes in the block cache that are in use and cannot be evicted
   * @param blockCacheCapacityBytes capacity of the block cache in bytes
   * @param tableReaderBytes bytes that open SST files take outside of the block cache
   * @param liveVersions versions of the engine's own file list that are still in use
   * @param openHandles open native objects
   */
  public record Memory(
      long memtableBytes,
      long blockCacheBytes,
      long blockCachePinnedBytes,
      long blockCacheCapacityBytes,
      long tableReaderBytes,
      long liveVersions,
      long openHandles) {}
}
