package io.varve.bench.soak.store;

import io.varve.model.status.StorageStats;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.EnumMap;
import java.util.Map;

/** The parts of resident memory that a process reports. They do not overlap. */
public enum MemoryPart {
  HEAP("heap, committed", "jvm_memory_committed_bytes", "area=\"heap\""),
  CODE("metaspace and compiled code", "jvm_memory_committed_bytes", "area=\"nonheap\""),
  BUFFERS("direct buffers", "jvm_buffer_memory_used_bytes", "id=\"direct\""),
  BLOCK_CACHE("block cache", "varve_rocksdb_block_cache_usage_bytes", ""),
  TABLE_READERS("table readers", "varve_rocksdb_table_readers_bytes", ""),
  MEMTABLES("memtables", "varve_rocksdb_memtable_bytes", "");

  private final String title;
  private final String metric;
  private final String label;

  MemoryPart(String title, String metric, String label) {
    this.title = title;
    this.metric = metric;
    this.label = label;
  }

  public String title() {
    return title;
  }

  /** The bytes of each part in the metrics of a service. */
  static Map<MemoryPart, Long> ofService(String metrics) {
    Map<MemoryPart, Long> parts = new EnumMap<>(MemoryPart.class);
    for (MemoryPart part : values()) {
      Long bytes = ServiceCalls.metric(metrics, part.metric, part.label);
      if (bytes != null) {
        parts.put(part, bytes);
      }
    }
    return parts;
  }

  /** The bytes of each part in this process. */
  static Map<MemoryPart, Long> ofThisProcess(StorageStats engine) {
    MemoryMXBean jvm = ManagementFactory.getMemoryMXBean();
    long buffers =
        ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
            .filter(pool -> pool.getName().equals("direct"))
            .mapToLong(BufferPoolMXBean::getMemoryUsed)
            .sum();
    return Map.of(
        HEAP, jvm.getHeapMemoryUsage().getCommitted(),
        CODE, jvm.getNonHeapMemoryUsage().getCommitted(),
        BUFFERS, buffers,
        BLOCK_CACHE, engine.blockCacheBytes(),
        TABLE_READERS, engine.tableReaderBytes(),
        MEMTABLES, engine.memtableBytes());
  }
}
