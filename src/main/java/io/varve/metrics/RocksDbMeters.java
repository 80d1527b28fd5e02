package io.varve.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.model.api.StoreException;
import io.varve.model.status.EngineTickers;
import io.varve.model.status.EngineTickers.Lookups;
import io.varve.model.status.StorageStats;
import io.varve.storage.StorageService;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Meters of the statistics of RocksDB. Its counters restart at zero when the store is reopened,
 * just as when the process starts. Nothing else resets the counters.
 */
public final class RocksDbMeters implements MeterBinder {
  private static final String PREFIX = "varve.rocksdb.";
  private static final String BYTES = "bytes";
  private static final double MICROS_PER_SECOND = 1e6;

  private final StorageService storage;

  /** The last reading, or null before the first reading. Written by one thread. */
  private volatile @Nullable StorageStats stats;

  public RocksDbMeters(StorageService storage) {
    this.storage = storage;
  }

  /**
   * Reads the statistics that the meters report. A scrape does not read them itself, because the
   * disk may hang.
   */
  public void refresh() {
    try {
      stats = storage.stats();
    } catch (StoreException _) {
      // The store is not open; the last reading stays in effect.
    }
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    bindFiles(registry);
    bindMemory(registry);
    bindTickers(registry);
  }

  private void bindFiles(MeterRegistry registry) {
    gauge(
            "l0.files",
            s -> s.compactions().level0Files(),
            "Number of SST files at level 0 that contain versions of keys")
        .register(registry);
    gauge(
            "pending.compaction",
            s -> s.compactions().pendingBytes(),
            "Estimated bytes that compaction has yet to rewrite")
        .baseUnit(BYTES)
        .register(registry);
    gauge("running.compactions", s -> s.compactions().running(), "Running compactions")
        .register(registry);
    gauge("sst", StorageStats::liveSstBytes, "Size of the SST files, live and total")
        .tag("kind", "live")
        .baseUnit(BYTES)
        .register(registry);
    gauge("sst", StorageStats::totalSstBytes, "Size of the SST files, live and total")
        .tag("kind", "total")
        .baseUnit(BYTES)
        .register(registry);
    gauge(
            "live.versions",
            s -> s.memory().liveVersions(),
            "Live RocksDB versions (sets of SST files)")
        .register(registry);
    gauge("background.errors", StorageStats::backgroundErrors, "Background errors of RocksDB")
        .register(registry);
    gauge("open.handles", s -> s.memory().openHandles(), "Open native handles").register(registry);
    counter("compaction", t -> t.compactionReadBytes(), "Bytes read and written by compactions")
        .tag("dir", "read")
        .baseUnit(BYTES)
        .register(registry);
    counter("compaction", t -> t.compactionWriteBytes(), "Bytes read and written by compactions")
        .tag("dir", "write")
        .baseUnit(BYTES)
        .register(registry);
  }

  private void bindMemory(MeterRegistry registry) {
    gauge("memtable", s -> s.memory().memtableBytes(), "Memory used by RocksDB's own memtables")
        .baseUnit(BYTES)
        .register(registry);
    gauge(
            "table.readers",
            s -> s.memory().tableReaderBytes(),
            "Memory used by table readers outside the block cache")
        .baseUnit(BYTES)
        .register(registry);
    gauge("block.cache.usage", s -> s.memory().blockCacheBytes(), "Memory used by the block cache")
        .baseUnit(BYTES)
        .register(registry);
    gauge(
            "block.cache.pinned",
            s -> s.memory().blockCachePinnedBytes(),
            "Memory pinned in the block cache")
        .baseUnit(BYTES)
        .register(registry);
    gauge(
            "block.cache.capacity",
            s -> s.memory().blockCacheCapacityBytes(),
            "Capacity of the block cache")
        .baseUnit(BYTES)
        .register(registry);
  }

  private void bindTickers(MeterRegistry registry) {
    hitsAndMisses("data", EngineTickers::dataBlocks, registry);
    hitsAndMisses("index", EngineTickers::indexBlocks, registry);
    hitsAndMisses("filter", EngineTickers::filterBlocks, registry);
    counter(
            "stall",
            t -> t.stallMicros() / MICROS_PER_SECOND,
            "Time spent in RocksDB's own write stalls")
        .baseUnit("seconds")
        .register(registry);
  }

  private void hitsAndMisses(
      String type, Function<EngineTickers, Lookups> blocks, MeterRegistry registry) {
    counter("block.cache.hit", t -> blocks.apply(t).hits(), "Block cache hits")
        .tag("type", type)
        .register(registry);
    counter("block.cache.miss", t -> blocks.apply(t).misses(), "Block cache misses")
        .tag("type", type)
        .register(registry);
  }

  private Gauge.Builder<?> gauge(
      String name, ToDoubleFunction<StorageStats> value, String description) {
    return Gauge.builder(
            PREFIX + name,
            this,
            meters -> {
              StorageStats seen = meters.stats;
              return seen == null ? Double.NaN : value.applyAsDouble(seen);
            })
        .description(description);
  }

  private FunctionCounter.Builder<?> counter(
      String name, ToDoubleFunction<EngineTickers> value, String description) {
    return FunctionCounter.builder(
            PREFIX + name, this, meters -> value.applyAsDouble(meters.tickers()))
        .description(description);
  }

  private EngineTickers tickers() {
    StorageStats seen = stats;
    return seen == null ? EngineTickers.NONE : seen.tickers();
  }
}
