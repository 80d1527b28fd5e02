package io.varve.runtime;

import io.varve.storage.rocksdb.RocksDbSettings;
import java.util.Map;
import java.util.function.LongSupplier;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;

/**
 * The memory that the process may need, and its limit.
 *
 * @param heapBytes the largest Java heap, which includes unflushed data
 * @param blockCacheBytes the block cache of the engine
 * @param writeBufferBytes all memtables that RocksDB may hold at a time, and the buffer of the Raft
 *     log
 * @param slackBytes threads, code, network buffers, and the overhead of the allocator
 * @param limitBytes the memory that the process may take, see {@link MemoryLimit}
 */
public record MemoryBudget(
    long heapBytes, long blockCacheBytes, long writeBufferBytes, long slackBytes, long limitBytes) {
  /** How many RocksDB memtables of metadata may exist at a time. Other memtables are small. */
  static final int META_MEMTABLES = 2;

  /** The slack as a share of everything else, typical of a JVM and its allocator. */
  private static final double SLACK = 0.15;

  /** The memory that a JVM with this service usually needs outside of its heap. */
  private static final long USUAL_SLACK_BYTES = 200L << 20;

  /** The memory outside the heap with the serial collector, no C2 compiler and few requests. */
  private static final long LEAST_SLACK_BYTES = 160L << 20;

  /**
   * Returns the budget of a process.
   *
   * @param raftBufferBytes the buffer of the Raft log; 0 outside a cluster
   */
  public static MemoryBudget of(RocksDbSettings engine, MemoryLimit memory, long raftBufferBytes) {
    long buffers = META_MEMTABLES * engine.metaWriteBufferBytes() + raftBufferBytes;
    long sum = memory.heapBytes() + engine.blockCacheBytes() + buffers;
    long slack = Math.max(minSlackBytes(memory), Math.round(sum * SLACK));
    return new MemoryBudget(
        memory.heapBytes(), engine.blockCacheBytes(), buffers, slack, memory.limitBytes());
  }

  /** Returns the bytes left for block cache and write buffers; 0 if there are none. */
  public static long engineBytes(MemoryLimit memory) {
    long withShare = Math.round(memory.limitBytes() / (1 + SLACK));
    long withLeast = memory.limitBytes() - minSlackBytes(memory);
    return Math.max(0, Math.min(withShare, withLeast) - memory.heapBytes());
  }

  private static long minSlackBytes(MemoryLimit memory) {
    return Math.clamp(memory.limitBytes() / 2, LEAST_SLACK_BYTES, USUAL_SLACK_BYTES);
  }

  /**
   * The parts of the budget in bytes, by their names in the metric. The read cache counts with its
   * present size, because memory that it has not taken would hide a leak.
   */
  public Map<String, LongSupplier> parts(LongSupplier cacheBytes) {
    return Map.of(
        "heap", () -> heapBytes,
        "block_cache", () -> blockCacheBytes,
        "read_cache", cacheBytes,
        "write_buffers", () -> writeBufferBytes,
        "slack", () -> slackBytes);
  }

  /** Returns the bytes of all parts but the read cache, which yields to them. */
  public long sum() {
    return heapBytes + blockCacheBytes + writeBufferBytes + slackBytes;
  }

  /** Throws if the budget exceeds the limit, because the process could then be killed. */
  public MemoryBudget check() {
    if (sum() > limitBytes) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.rocksdb.block-cache",
          DataSize.ofBytes(blockCacheBytes),
          ("The process may need %s. Raise VARVE_MEMORY or the limit of the container: a server"
                  + " needs 256M, and a node of a cluster 384M. Or lower -Xmx or"
                  + " varve.rocksdb.block-cache.")
              .formatted(this));
    }
    return this;
  }

  @Override
  public String toString() {
    return "%s MB of memory: heap %s, block cache %s, write buffers %s, slack %s; the limit is %s"
        .formatted(
            sum() >> 20,
            heapBytes >> 20,
            blockCacheBytes >> 20,
            writeBufferBytes >> 20,
            slackBytes >> 20,
            limitBytes >> 20);
  }
}
