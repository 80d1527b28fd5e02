package io.varve.storage.rocksdb;

import io.varve.model.status.EngineTickers;
import io.varve.model.status.EngineTickers.Lookups;
import java.util.EnumSet;
import org.rocksdb.HistogramType;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.TickerType;

/**
 * Reads the counters of RocksDB. Its histograms are turned off, because they read the clock in each
 * operation and because durations are measured above this layer.
 */
record RocksDbStatistics(Statistics nativeObject) {
  /** Creates the counters. {@code handles} closes them after the database, which uses them. */
  static RocksDbStatistics create(RocksDbHandles handles) {
    Statistics statistics = handles.own(new Statistics(EnumSet.allOf(HistogramType.class)));
    statistics.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
    return new RocksDbStatistics(statistics);
  }

  /** Returns the counts since the database was opened; they are never reset. */
  EngineTickers read() {
    return new EngineTickers(
        count(TickerType.STALL_MICROS),
        new Lookups(
            count(TickerType.BLOCK_CACHE_DATA_HIT), count(TickerType.BLOCK_CACHE_DATA_MISS)),
        new Lookups(
            count(TickerType.BLOCK_CACHE_INDEX_HIT), count(TickerType.BLOCK_CACHE_INDEX_MISS)),
        new Lookups(
            count(TickerType.BLOCK_CACHE_FILTER_HIT), count(TickerType.BLOCK_CACHE_FILTER_MISS)),
        count(TickerType.COMPACT_READ_BYTES),
        count(TickerType.COMPACT_WRITE_BYTES));
  }

  private long count(TickerType ticker) {
    return nativeObject.getTickerCount(ticker);
  }
}
