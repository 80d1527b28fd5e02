package io.varve.config.properties;

import io.varve.bootstrap.DataDirectory;
import io.varve.process.MemoryBudget;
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
 * <p>Data in the heap gets a share of it. The engine's cache gets three quarters of what the heap
 * and {@link MemoryBudget#slackBytes slack} leave of the limit. On disk, two flushes, the data that
 * waits for one, and a compaction must fit into the reserve, which is an eighth of a small disk. A
 * default that fits stays as it is. So does every explicit setting, since these values are the last
 * property source.
 */
final class SmallMemoryDefaults implements EnvironmentPostProcessor {
  private static final String SOURCE = "varve-small-memory";
  private static final long MIB = 1 << 20;
  private static final long FIXED_HEAP_BYTES = 176 * MIB;
  private static final String MAX_WATCHERS = "varve.watch.max-watchers";

  /** The default in {@link WatchProperties}. */
  private static final long DEFAULT_MAX_WATCHERS = 4096;

  /** Heap that a watcher takes, nearly all of it buffers of the server and a stack; measured. */
  private static final long WATCHER_BYTES = 140 << 10;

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
      new Setting("varve.memtable.max-bytes", 256 * MIB, 16 * MIB);
  private static final Setting FLUSH = new Setting("varve.flush.max-bytes", 64 * MIB, 5 * MIB);
  private static final Setting CACHE = new Setting("varve.cache.max-bytes", 64 * MIB, MIB);
  private static final Setting OPEN_TRANSACTIONS =
      new Setting("varve.transaction.max-open-bytes", 128 * MIB, 16 * MIB);
  private static final Setting BATCH = new Setting("varve.batch.max-bytes", 8 * MIB, MIB);
  private static final Setting BLOCK_CACHE =
      new Setting("varve.rocksdb.block-cache", 128 * MIB, 16 * MIB);
  private static final Setting META_BUFFER =
      new Setting("varve.rocksdb.meta-write-buffer", 4 * MIB, MIB);
  private static final Setting SST_FILE =
      new Setting("varve.rocksdb.sst-target-size", 64 * MIB, MIB);
  private static final Setting MEMPOOL =
      new Setting("varve.evm.mempool.max-bytes", 32 * MIB, 2 * MIB);
  private static final Setting RPC_RESPONSE =
      new Setting("varve.evm.rpc.max-response-bytes", 32 * MIB, 2 * MIB);
  private static final Setting LOGS = new Setting("varve.evm.call.max-log-bytes", 8 * MIB, MIB / 2);

  /** The limits on gas that may be lowered, with their defaults. */
  static final Map<String, Long> GAS_DEFAULTS =
      Map.of("varve.evm.call.gas-cap", 50_000_000L, "varve.evm.block.gas-limit", 60_000_000L);

  /** All sizes that this class may change. */
  static final List<Setting> SETTINGS =
      List.of(
          MEMTABLE,
          FLUSH,
          CACHE,
          OPEN_TRANSACTIONS,
          BATCH,
          BLOCK_CACHE,
          META_BUFFER,
          SST_FILE,
          MEMPOOL,
          RPC_RESPONSE,
          LOGS);

  @Override
  public void postProcessEnvironment(
      ConfigurableEnvironment environment, SpringApplication application) {
    String directory =
        Binder.get(environment).bind("varve.data-dir", String.class).orElse("./data");
    Map<String, Object> values =
        fitting(
            Runtime.getRuntime().maxMemory(),
            MemoryBudget.limitOfThisProcess(),
            DataDirectory.diskBytes(Path.of(directory)));
    environment.getPropertySources().addLast(new MapPropertySource(SOURCE, values));
  }

  /** Returns a smaller value, by name, for each setting whose default is too large. */
  static Map<String, Object> fitting(long heapBytes, long limitBytes, long diskBytes) {
    Map<String, Object> values = new LinkedHashMap<>();
    // Flushed memtables stay for open transactions, up to as much again. And a small heap needs
    // space for the service itself, and for the copies of a large value that is read.
    long memtableBytes =
        Math.clamp((heapBytes - FIXED_HEAP_BYTES) / 3, heapBytes / 10, heapBytes / 4);
    MEMTABLE.put(values, Math.min(memtableBytes, diskBytes / 16));
    FLUSH.put(values, Math.min(heapBytes / 16, diskBytes / 128));
    SST_FILE.put(values, diskBytes / 256);
    CACHE.put(values, heapBytes / 16);
    OPEN_TRANSACTIONS.put(values, heapBytes / 8);
    BATCH.put(values, heapBytes / 64);
    MEMPOOL.put(values, heapBytes / 32);
    RPC_RESPONSE.put(values, heapBytes / 16);
    LOGS.put(values, heapBytes / 128);
    long gas =
        heapBytes / 12; // one execution with its trace then fits the share of EvmMemoryBudget
    GAS_DEFAULTS.forEach(
        (name, defaultGas) -> {
          if (gas < defaultGas) {
            values.put(name, gas);
          }
        });
    long watchers = heapBytes / 3 / WATCHER_BYTES;
    if (watchers < DEFAULT_MAX_WATCHERS) {
      values.put(MAX_WATCHERS, watchers);
    }

    long engineBytes = MemoryBudget.engineBytes(heapBytes, limitBytes);
    BLOCK_CACHE.put(values, engineBytes * 3 / 4); // the rest is for pages of the commit log
    META_BUFFER.put(values, engineBytes / 64);
    return values;
  }
}
