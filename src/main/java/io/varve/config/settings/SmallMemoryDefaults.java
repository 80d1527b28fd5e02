package io.varve.config.settings;

import static io.varve.config.settings.DerivedLimits.HEAP_BYTES_PER_GAS;
import static io.varve.config.settings.DerivedLimits.MIB;
import static io.varve.config.settings.DerivedLimits.REQUEST_BYTES;
import static io.varve.config.settings.DerivedLimits.SERVICE_HEAP_BYTES;

import io.varve.runtime.MemoryBudget;
import io.varve.runtime.MemoryLimit;
import io.varve.runtime.SpareMemory;
import io.varve.store.DataDirectory;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.EnvironmentPostProcessor;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * Lowers defaults for a process with little memory, so that a container only needs a limit, and for
 * a small disk.
 *
 * <p>Each kind of data in the heap gets a share of the heap. RocksDB's block cache is mainly for
 * indexes, and gets a sixteenth of the memory, but at most three quarters of the memory that
 * remains after the heap and the {@link MemoryBudget#slackBytes slack}. On disk, two flushes, the
 * data that waits for a flush, and a compaction must fit into the reserve, which is an eighth of a
 * small disk. A default that fits is not changed. Explicit settings always win, because the lowered
 * defaults are the last property source.
 */
final class SmallMemoryDefaults implements EnvironmentPostProcessor {
  private static final String SOURCE = "varve-small-memory";
  private static final long FIXED_HEAP_BYTES = 176 * MIB;

  /** Native memory kept free of the block cache for write buffers, including the Raft log's. */
  private static final long BUFFER_BYTES = 48 * MIB;

  /**
   * A size that may be lowered.
   *
   * @param defaultBytes the default in its properties record, which is never exceeded
   * @param minBytes the lower limit, below which the store does not work well
   */
  record Setting(String name, long defaultBytes, long minBytes) {
    void put(Map<String, Object> values, long fittingBytes) {
      long bytes = Math.max(minBytes, fittingBytes);
      if (bytes < defaultBytes) {
        values.put(name, bytes + "B");
      }
    }
  }

  private static final Setting MEMTABLE =
      new Setting("varve.memtable.max-bytes", 256 * MIB, 8 * MIB);
  private static final Setting FLUSH = new Setting("varve.flush.max-bytes", 64 * MIB, 5 * MIB);
  private static final Setting CACHE = new Setting("varve.cache.max-bytes", 1024 * MIB, MIB);
  private static final Setting BLOCK_CACHE =
      new Setting("varve.rocksdb.block-cache", 128 * MIB, 8 * MIB);
  private static final Setting META_BUFFER =
      new Setting("varve.rocksdb.meta-write-buffer", 4 * MIB, MIB);

  private static final Setting VALUE = new Setting("varve.limits.value-bytes", 8 * MIB, MIB);

  /**
   * A number that may be lowered.
   *
   * @param defaultCount the default, which is never exceeded
   * @param heapBytesEach the heap required for each counted item, which uses a part of that heap
   */
  record Count(String name, long defaultCount, long heapBytesEach) {
    void put(Map<String, Object> values, long heapBytes) {
      long count = Math.max(1, heapBytes / heapBytesEach);
      if (count < defaultCount) {
        values.put(name, count);
      }
    }
  }

  private static final Count WATCHERS =
      new Count("varve.watch.max-watchers", 4096, 3 * REQUEST_BYTES);

  /** All numbers that this class may change. */
  static final List<Count> COUNTS =
      List.of(
          new Count("varve.evm.block.gas-limit", 60_000_000, HEAP_BYTES_PER_GAS),
          WATCHERS,
          // Tomcat keeps the buffers of so many requests after they have ended.
          new Count("server.tomcat.processor-cache", 200, 32 * REQUEST_BYTES),
          new Count("server.tomcat.max-connections", 8192, 64 << 10));

  /** The connection limit for untrusted callers, who may stall a request on every connection. */
  private static final Count UNTRUSTED_CONNECTIONS =
      new Count("server.tomcat.max-connections", 8192, 2 * REQUEST_BYTES);

  /** All sizes that this class may change. */
  static final List<Setting> SETTINGS =
      List.of(MEMTABLE, FLUSH, CACHE, BLOCK_CACHE, META_BUFFER, VALUE);

  @Override
  public void postProcessEnvironment(
      ConfigurableEnvironment environment, SpringApplication application) {
    String directory =
        Binder.get(environment).bind("varve.data-dir", String.class).orElse("./data");
    Map<String, Object> values =
        fitting(MemoryLimit.ofThisProcess(), DataDirectory.diskBytes(Path.of(directory)));
    String mode = Binder.get(environment).bind("varve.security.mode", String.class).orElse("none");
    if (!mode.strip().equalsIgnoreCase("none")) {
      UNTRUSTED_CONNECTIONS.put(values, MemoryLimit.ofThisProcess().heapBytes());
    }
    environment.getPropertySources().addLast(toPropertySource(values));
  }

  /**
   * Returns a source that has each value under its own name, and also under that name with the
   * prefix {@code derived.}. A profile refers to the second name, so that the profile can show a
   * setting without overriding its derived value.
   */
  static MapPropertySource toPropertySource(Map<String, Object> values) {
    Map<String, Object> properties = new LinkedHashMap<>(values);
    values.forEach((name, value) -> properties.put("derived." + name, value));
    return new MapPropertySource(SOURCE, properties);
  }

  /** Returns a smaller value for each setting whose default is too large, by setting name. */
  static Map<String, Object> fitting(MemoryLimit memory, long diskBytes) {
    long heapBytes = memory.heapBytes();
    Map<String, Object> values = new LinkedHashMap<>();
    // Flushed memtables stay for open transactions, up to as much again. And a small heap needs
    // space for the service itself, and for the copies of a large value that is read.
    long memtableBytes =
        Math.clamp((heapBytes - FIXED_HEAP_BYTES) / 3, heapBytes / 10, heapBytes / 4);
    MEMTABLE.put(values, Math.min(memtableBytes, Math.max(16 * MIB, diskBytes / 16)));
    FLUSH.put(values, Math.min(heapBytes / 16, diskBytes / 128));
    COUNTS.forEach(count -> count.put(values, heapBytes));
    // Watchers that do not read hold their buffers, beside all that the service itself needs.
    WATCHERS.put(
        values, Math.clamp(2 * (heapBytes - SERVICE_HEAP_BYTES), heapBytes / 4, heapBytes));
    VALUE.put(values, new DerivedLimits(heapBytes, diskBytes).valueBytes());
    long engineBytes = MemoryBudget.engineBytes(memory);
    // Where the spare memory is known, the cache takes only that much of its maximum.
    CACHE.put(values, (SpareMemory.isMeasurable() ? memory.limitBytes() : engineBytes) * 2 / 3);
    long forIndexes = Math.max(32 * MIB, memory.limitBytes() / 16);
    // The rest is for pages of the commit log.
    long fitting = Math.min(engineBytes * 3 / 4, engineBytes - BUFFER_BYTES);
    BLOCK_CACHE.put(values, Math.min(forIndexes, fitting));
    META_BUFFER.put(values, engineBytes / 64);
    return values;
  }
}
