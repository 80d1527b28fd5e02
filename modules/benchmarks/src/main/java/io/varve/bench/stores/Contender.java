package io.varve.bench.stores;

/** A store in a comparison of transactions. Thread-safe but for opening, loading and closing. */
public interface Contender extends AutoCloseable {
  /**
   * What each contender may keep in memory of what is on disk. RocksDB has it as block cache, and
   * Varve divides it between its two caches.
   */
  long CACHE_BYTES = 512L << 20;

  /** Writes counters of zero at the keys 0 to {@code keys - 1}, and brings them to disk. */
  void load(int keys) throws Exception;

  /** Adds one to the counter in the value of a key, and commits; how often it had to start over. */
  int increment(int key) throws Exception;

  /** Returns the sum of all counters. */
  long sum() throws Exception;

  @Override
  void close();
}
