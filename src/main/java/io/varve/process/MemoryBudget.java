package io.varve.process;

import com.sun.management.OperatingSystemMXBean;
import io.varve.storage.rocksdb.RocksDbSettings;
import java.lang.management.ManagementFactory;
import java.util.Map;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;

/**
 * The memory that the process may need, and its limit: that of the container, or else of the
 * machine.
 *
 * @param heapBytes the largest Java heap, which includes unflushed data and the read cache
 * @param blockCacheBytes the block cache of the engine
 * @param writeBufferBytes all memtables that RocksDB may hold at a time
 * @param slackBytes threads, code, network buffers, and the overhead of the allocator
 * @param limitBytes the memory of the container or machine
 */
public record MemoryBudget(
    long heapBytes, long blockCacheBytes, long writeBufferBytes, long slackBytes, long limitBytes) {
  /** RocksDB's memtables of metadata that the engine may hold at a time; the others are small. */
  static final int META_MEMTABLES = 2;

  /** The slack as a share of everything else, typical of a JVM and its allocator. */
  private static final double SLACK = 0.15;

  /** The least that a JVM with this service takes outside its heap. */
  private static final long MIN_SLACK_BYTES = 200L << 20;

  /** Returns the budget of this process. */
  public static MemoryBudget of(RocksDbSettings engine) {
    return of(engine, Runtime.getRuntime().maxMemory(), limitOfThisProcess());
  }

  /** Returns the memory of the container, or else of the machine, in bytes. */
  public static long limitOfThisProcess() {
    return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize();
  }

  /** Returns the budget of a process with this heap and memory limit. */
  public static MemoryBudget of(RocksDbSettings engine, long heapBytes, long limitBytes) {
    long buffers = META_MEMTABLES * engine.metaWriteBufferBytes();
    long sum = heapBytes + engine.blockCacheBytes() + buffers;
    long slack = Math.max(MIN_SLACK_BYTES, Math.round(sum * SLACK));
    return new MemoryBudget(heapBytes, engine.blockCacheBytes(), buffers, slack, limitBytes);
  }

  /**
   * Returns the bytes left for block cache and write buffers beside such a heap; 0 if there are
   * none.
   */
  public static long engineBytes(long heapBytes, long limitBytes) {
    long withShare = Math.round(limitBytes / (1 + SLACK));
    return Math.max(0, Math.min(withShare, limitBytes - MIN_SLACK_BYTES) - heapBytes);
  }

  /** The parts of the budget in bytes, by their names in the metric. */
  public Map<String, Long> parts() {
    return Map.of(
        "heap", heapBytes,
        "block_cache", blockCacheBytes,
        "write_buffers", writeBufferBytes,
        "slack", slackBytes);
  }

  /** Returns the bytes of all parts. */
  public long sum() {
    return heapBytes + blockCacheBytes + writeBufferBytes + slackBytes;
  }

  /** Throws if the budget exceeds the limit, since the process could be killed for that. */
  public MemoryBudget check() {
    if (sum() > limitBytes) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.rocksdb.block-cache",
          DataSize.ofBytes(blockCacheBytes),
          ("The process may need %s. Give it more memory, or lower -Xmx (or -XX:MaxRAMPercentage)"
                  + " or varve.rocksdb.block-cache.")
              .formatted(this));
    }
    return this;
  }

  /** Throws if a setting lets one use take more than a quarter of the heap. */
  public void checkPartOfHeap(String setting, DataSize size) {
    if (size.toBytes() > heapBytes / 4) {
      throw new InvalidConfigurationPropertyValueException(
          setting,
          size,
          "It must be at most a quarter of the heap of %s MB. Lower it, or raise -Xmx."
              .formatted(megabytes(heapBytes)));
    }
  }

  @Override
  public String toString() {
    return "%s MB of memory: heap %s, block cache %s, write buffers %s, slack %s; the limit is %s"
        .formatted(
            megabytes(sum()),
            megabytes(heapBytes),
            megabytes(blockCacheBytes),
            megabytes(writeBufferBytes),
            megabytes(slackBytes),
            megabytes(limitBytes));
  }

  private static long megabytes(long bytes) {
    return bytes >> 20;
  }
}
