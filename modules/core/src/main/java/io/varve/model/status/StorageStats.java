package io.varve.model.status;

/**
 * The statistics of a storage engine at one moment, for status, health and metrics. A figure that
 * the engine does not provide is zero.
 *
 * @param estimatedVersions entries in the column family of versions, estimated
 * @param liveSstBytes bytes of SST files that hold live data
 * @param totalSstBytes bytes of all SST files on disk
 * @param memtableBytes bytes of memtables that are not flushed or are still pinned
 * @param level0Files files of the column family of versions at level 0
 * @param level0RoomBytes bytes that a compaction of all of level 0 writes before it frees any space
 * @param pendingCompactionBytes bytes that compaction still has to rewrite
 * @param compactionMs milliseconds spent in compactions and memtable flushes since the store was
 *     opened
 * @param blockCacheBytes bytes in the block cache
 * @param blockCachePinnedBytes bytes in the block cache that are in use and cannot be evicted
 * @param blockCacheCapacityBytes capacity of the block cache in bytes
 * @param tableReaderBytes bytes that open SST files take outside of the block cache
 * @param liveVersions versions of the engine's own file list that are still in use
 * @param runningCompactions running compactions
 * @param backgroundErrors background errors since the store was opened
 * @param writesStopped whether the engine has stopped all writes
 * @param diskFreeBytes bytes that this process can still use on the file system of the store
 * @param openHandles open native objects
 * @param tickers the counters of the engine
 */
public record StorageStats(
    long estimatedVersions,
    long liveSstBytes,
    long totalSstBytes,
    long memtableBytes,
    long level0Files,
    long level0RoomBytes,
    long pendingCompactionBytes,
    long compactionMs,
    long blockCacheBytes,
    long blockCachePinnedBytes,
    long blockCacheCapacityBytes,
    long tableReaderBytes,
    long liveVersions,
    long runningCompactions,
    long backgroundErrors,
    boolean writesStopped,
    long diskFreeBytes,
    long openHandles,
    EngineTickers tickers) {}
