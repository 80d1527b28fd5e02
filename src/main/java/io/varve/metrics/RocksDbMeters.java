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
        "varve.rocksdb.stall",
        "Time spent in RocksDB's own write stalls",
        () -> tickers().stallMicros() / MICROS_PER_SECOND);
  }

  private void bindFiles(Meters meters) {
    meters.gauge(
        "varve.rocksdb.l0.files",
        "Number of SST files at level 0 that contain versions of keys",
        last(s -> s.compactions().level0Files()));
    meters.gauge(
        "varve.rocksdb.running.compactions",
        "Running compactions",
        last(s -> s.compactions().running()));
    meters.gauge(
        "varve.rocksdb.live.versions",
        "Live RocksDB versions (sets of SST files)",
        last(s -> s.memory().liveVersions()));
    meters.gauge(
        "varve.rocksdb.background.errors",
        "Background errors of RocksDB",
        last(StorageStats::backgroundErrors));
    meters.gauge(
        "varve.rocksdb.open.handles", "Open native handles", last(s -> s.memory().openHandles()));
    Meters bytes = meters.bytes();
    bytes.gauge(
        "varve.rocksdb.pending.compaction",
        "Estimated bytes that compaction has yet to rewrite",
        last(s -> s.compactions().pendingBytes()));
    String sst = "Size of the SST files, live and total";
    bytes.tag("kind", "live").gauge("varve.rocksdb.sst", sst, last(StorageStats::liveSstBytes));
    bytes.tag("kind", "total").gauge("varve.rocksdb.sst", sst, last(StorageStats::totalSstBytes));
    compacted(bytes.tag("dir", "read"), () -> tickers().compactionReadBytes());
    compacted(bytes.tag("dir", "write"), () -> tickers().compactionWriteBytes());
  }

  private static void compacted(Meters ofDirection, DoubleSupplier bytes) {
    ofDirection.counter("varve.rocksdb.compaction", "Bytes read and written by compactions", bytes);
  }

  private void bindMemory(Meters bytes) {
    bytes.gauge(
        "varve.rocksdb.memtable",
        "Memory used by RocksDB's own memtables",
        last(s -> s.memory().memtableBytes()));
    bytes.gauge(
        "varve.rocksdb.table.readers",
        "Memory used by table readers outside the block cache",
        last(s -> s.memory().tableReaderBytes()));
    bytes.gauge(
        "varve.rocksdb.block.cache.usage",
        "Memory used by the block cache",
        last(s -> s.memory().blockCacheBytes()));
    bytes.gauge(
        "varve.rocksdb.block.cache.pinned",
        "Memory pinned in the block cache",
        last(s -> s.memory().blockCachePinnedBytes()));
    bytes.gauge(
        "varve.rocksdb.block.cache.capacity",
        "Capacity of the block cache",
        last(s -> s.memory().blockCacheCapacityBytes()));
  }

  private void hitsAndMisses(Meters ofType, Function<EngineTickers, Lookups> blocks) {
    ofType.counter(
        "varve.rocksdb.block.cache.hit", "Block cache hits", () -> blocks.apply(tickers()).hits());
    ofType.counter(
        "varve.rocksdb.block.cache.miss",
        "Block cache misses",
        () -> blocks.apply(tickers()).misses());
  }

  private DoubleSupplier last(ToDoubleFunction<StorageStats> value) {
    return Meters.of(() -> stats, value);
  }

  private EngineTickers tickers() {
    StorageStats seen = stats;
    return seen == null ? EngineTickers.NONE : seen.tickers();
  }
}
