package io.varve.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.varve.model.api.StoreException;
import io.varve.model.status.EngineTickers;
import io.varve.model.status.EngineTickers.Lookups;
import io.varve.model.status.StorageStats;
import io.varve.storage.StorageService;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Meters of the statistics of RocksDB. Its counters restart at zero when the store is reopened,
 * just as when the process starts. Nothing else resets the counters.
 */
public final class RocksDbMeters implements MeterBinder {
  private static final String PREFIX = "varve.rocksdb.";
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
    var meters = new Meters(registry);
    bindFiles(meters);
    bindMemory(meters.bytes());
    hitsAndMisses(meters.tag("type", "data"), EngineTickers::dataBlocks);
    hitsAndMisses(meters.tag("type", "index"), EngineTickers::indexBlocks);
    hitsAndMisses(meters.tag("type", "filter"), EngineTickers::filterBlocks);
    Meters seconds = meters.seconds();
    seconds.counter(
        PREFIX + "stall",
        "Time spent in RocksDB's own write stalls",
        () -> tickers().stallMicros() / MICROS_PER_SECOND);
  }

  private void bindFiles(Meters meters) {
    gauge(
        meters,
        "l0.files",
        "Number of SST files at level 0 that contain versions of keys",
        s -> s.compactions().level0Files());
    gauge(meters, "running.compactions", "Running compactions", s -> s.compactions().running());
    gauge(
        meters,
        "live.versions",
        "Live RocksDB versions (sets of SST files)",
        s -> s.memory().liveVersions());
    gauge(
        meters,
        "background.errors",
        "Background errors of RocksDB",
        StorageStats::backgroundErrors);
    gauge(meters, "open.handles", "Open native handles", s -> s.memory().openHandles());
    Meters bytes = meters.bytes();
    gauge(
        bytes,
        "pending.compaction",
        "Estimated bytes that compaction has yet to rewrite",
        s -> s.compactions().pendingBytes());
    String sst = "Size of the SST files, live and total";
    gauge(bytes.tag("kind", "live"), "sst", sst, StorageStats::liveSstBytes);
    gauge(bytes.tag("kind", "total"), "sst", sst, StorageStats::totalSstBytes);
    compacted(bytes.tag("dir", "read"), () -> tickers().compactionReadBytes());
    compacted(bytes.tag("dir", "write"), () -> tickers().compactionWriteBytes());
  }

  private static void compacted(Meters ofDirection, DoubleSupplier bytes) {
    ofDirection.counter(PREFIX + "compaction", "Bytes read and written by compactions", bytes);
  }

  private void bindMemory(Meters bytes) {
    gauge(
        bytes,
        "memtable",
        "Memory used by RocksDB's own memtables",
        s -> s.memory().memtableBytes());
    gauge(
        bytes,
        "table.readers",
        "Memory used by table readers outside the block cache",
        s -> s.memory().tableReaderBytes());
    gauge(
        bytes,
        "block.cache.usage",
        "Memory used by the block cache",
        s -> s.memory().blockCacheBytes());
    gauge(
        bytes,
        "block.cache.pinned",
        "Memory pinned in the block cache",
        s -> s.memory().blockCachePinnedBytes());
    gauge(
        bytes,
        "block.cache.capacity",
        "Capacity of the block cache",
        s -> s.memory().blockCacheCapacityBytes());
  }

  private void hitsAndMisses(Meters ofType, Function<EngineTickers, Lookups> blocks) {
    ofType.counter(
        PREFIX + "block.cache.hit", "Block cache hits", () -> blocks.apply(tickers()).hits());
    ofType.counter(
        PREFIX + "block.cache.miss", "Block cache misses", () -> blocks.apply(tickers()).misses());
  }

  private void gauge(
      Meters meters, String name, String help, ToDoubleFunction<StorageStats> value) {
    meters.gauge(PREFIX + name, help, Meters.of(() -> stats, value));
  }

  private EngineTickers tickers() {
    StorageStats seen = stats;
    return seen == null ? EngineTickers.NONE : seen.tickers();
  }
}
