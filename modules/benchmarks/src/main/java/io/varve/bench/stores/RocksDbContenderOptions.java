package io.varve.bench.stores;

import io.varve.model.api.Durability;
import io.varve.storage.rocksdb.RocksDbLibrary;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.CompressionType;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * How RocksDB is set where it stands beside Varve.
 *
 * <ul>
 *   <li>As Varve has it: write buffers of 64 MiB, at most four, two background jobs, LZ4 on every
 *       level, files of 64 MiB, 512 MiB of cache (Varve divides the same sum between its read cache
 *       and the block cache).
 *   <li>As suits reads by key: a Bloom filter of 10 bits, and indexes and filters in the cache.
 *   <li>Everything else as RocksDB ships it, so concurrent memtable writes and its group commit are
 *       on.
 * </ul>
 *
 * <p>{@code FLUSH_ONLY} writes without a log; {@code SYNC_ON_INTERVAL} with a log that is synced
 * ten times a second, as Varve's is; {@code SYNC_ON_COMMIT} with a log that is synced before a
 * write returns.
 */
final class RocksDbContenderOptions implements AutoCloseable {
  private static final long WRITE_BUFFER_BYTES = 64L << 20;
  private static final int WRITE_BUFFERS = 4;
  private static final int BACKGROUND_JOBS = 2;
  private static final long FILE_BYTES = 64L << 20;
  private static final double BLOOM_BITS = 10;
  private static final long SYNC_MS = 100;

  private final Durability durability;
  private final LRUCache cache;
  private final BloomFilter filter;
  private final Options options;
  private final WriteOptions write;
  private final ScheduledExecutorService syncs =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("bench-sync").daemon().factory());
  private volatile @Nullable RocksDBException failedSync;

  RocksDbContenderOptions(Durability durability) {
    RocksDbLibrary.load();
    this.durability = durability;
    this.cache = new LRUCache(Contender.CACHE_BYTES);
    this.filter = new BloomFilter(BLOOM_BITS);
    this.options =
        new Options()
            .setCreateIfMissing(true)
            .setWriteBufferSize(WRITE_BUFFER_BYTES)
            .setMaxWriteBufferNumber(WRITE_BUFFERS)
            .setMaxBackgroundJobs(BACKGROUND_JOBS)
            .setTargetFileSizeBase(FILE_BYTES)
            .setMaxBytesForLevelBase(4 * FILE_BYTES)
            .setCompressionType(CompressionType.LZ4_COMPRESSION)
            .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION)
            .setTableFormatConfig(
                new BlockBasedTableConfig()
                    .setBlockCache(cache)
                    .setFilterPolicy(filter)
                    .setCacheIndexAndFilterBlocks(true)
                    .setPinL0FilterAndIndexBlocksInCache(true));
    this.write =
        new WriteOptions()
            .setDisableWAL(durability == Durability.FLUSH_ONLY)
            .setSync(durability == Durability.SYNC_ON_COMMIT);
  }

  Options database() {
    return options;
  }

  /** How a transaction is written. */
  WriteOptions write() {
    return write;
  }

  /** Syncs the log of {@code db} in the background, if the durability asks for that. */
  void startSyncs(RocksDB db) {
    Runnable sync =
        () -> {
          try {
            db.syncWal();
          } catch (RocksDBException e) {
            failedSync = e;
          }
        };
    if (durability == Durability.SYNC_ON_INTERVAL) {
      var _ = syncs.scheduleWithFixedDelay(sync, SYNC_MS, SYNC_MS, TimeUnit.MILLISECONDS);
    }
  }

  /** Must be called before the database is closed. */
  void stopSyncs() {
    syncs.close();
    if (failedSync != null) {
      throw new IllegalStateException("A sync has failed, so the measurement is void.", failedSync);
    }
  }

  @Override
  public void close() {
    write.close();
    options.close();
    filter.close();
    cache.close();
  }
}
