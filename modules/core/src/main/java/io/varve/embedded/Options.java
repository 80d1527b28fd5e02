package io.varve.embedded;

import io.varve.model.api.Durability;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.txn.options.TransactionLimits;
import java.time.Duration;
import java.util.Objects;

/**
 * The options of {@link Varve#open}. Start from {@link #defaults}, and call a {@code with} method
 * for each option that you want to change. Each {@code with} method returns a modified copy. This
 * class is immutable and thread-safe.
 */
public final class Options {
  /** The longest retention, and the longest time to live. */
  static final Duration FOREVER = Duration.ofDays(36_500);

  private static final Duration MIN_INTERVAL = Duration.ofMillis(10);
  private static final Duration MAX_INTERVAL = Duration.ofDays(1);
  private static final long MEBIBYTE = 1L << 20;

  final Durability durability;
  final RetentionPolicy retention;
  final long maxStoreBytes;
  final Duration maintenanceInterval;
  final TransactionLimits limits;
  final Duration timeout;
  final Memory memory;

  /** The arguments of {@link #withMemory}. */
  record Memory(long unflushedBytes, long readCacheBytes, long blockCacheBytes) {}

  private Options(
      Durability durability,
      RetentionPolicy retention,
      long maxStoreBytes,
      Duration maintenanceInterval,
      TransactionLimits limits,
      Duration timeout,
      Memory memory) {
    this.durability = durability;
    this.retention = retention;
    this.maxStoreBytes = maxStoreBytes;
    this.maintenanceInterval = maintenanceInterval;
    this.limits = limits;
    this.timeout = timeout;
    this.memory = memory;
  }

  /** Returns the default options. The limits on memory follow from the maximum heap of this JVM. */
  public static Options defaults() {
    long heapBytes = Runtime.getRuntime().maxMemory();
    return new Options(
        Durability.SYNC_ON_COMMIT,
        RetentionPolicy.DEFAULTS,
        0,
        Duration.ofMinutes(1),
        TransactionLimits.DEFAULTS,
        Duration.ofMinutes(5),
        new Memory(
            Math.clamp(heapBytes / 8, 4 * MEBIBYTE, 256 * MEBIBYTE),
            Math.min(heapBytes / 16, 64 * MEBIBYTE),
            128 * MEBIBYTE));
  }

  /**
   * Returns a copy with another durability level. The level determines which failures a commit
   * survives once the commit has returned. The default is {@link Durability#SYNC_ON_COMMIT}.
   *
   * @param changed the durability level
   * @return the modified copy
   */
  public Options withDurability(Durability changed) {
    Objects.requireNonNull(changed);
    return new Options(
        changed, retention, maxStoreBytes, maintenanceInterval, limits, timeout, memory);
  }

  /**
   * Returns a copy with another retention, which determines how long old versions stay readable. A
   * version is pruned only if it is neither among the newest {@code keepVersions} versions of its
   * key nor within {@code keepAge}. The store saves its retention on disk, so the retention stays
   * in force when the store is later opened without this option. A new store keeps 10 versions and
   * 7 days.
   *
   * @param keepVersions how many of the newest versions of each key are kept; 1 or more
   * @param keepAge how long a version is kept after a newer version has replaced it; 0 to 36,500
   *     days
   * @return the modified copy
   * @throws IllegalArgumentException if an argument is out of range
   */
  public Options withRetention(int keepVersions, Duration keepAge) {
    requireBetween("keepAge", keepAge, Duration.ZERO, FOREVER);
    var changed = RetentionPolicy.of(new Retention(keepVersions, keepAge));
    return new Options(
        durability, changed, maxStoreBytes, maintenanceInterval, limits, timeout, memory);
  }

  /**
   * Returns a copy with a limit on the total size of the store's files. Once the files reach the
   * limit, the store refuses puts with {@code DISK_FULL}, but still accepts deletes. By default
   * there is no limit.
   *
   * @param bytes the limit in bytes, or 0 for no limit
   * @return the modified copy
   * @throws IllegalArgumentException if {@code bytes} is negative
   */
  public Options withMaxStoreBytes(long bytes) {
    requireBetween("maxStoreBytes", bytes, 0L, Long.MAX_VALUE);
    return new Options(durability, retention, bytes, maintenanceInterval, limits, timeout, memory);
  }

  /**
   * Returns a copy with another maintenance interval. Once per interval, the store writes recent
   * commits to its sorted files and prunes old versions. The default is 1 minute.
   *
   * @param interval the interval; 10 ms to 1 day
   * @return the modified copy
   * @throws IllegalArgumentException if {@code interval} is out of range
   */
  public Options withMaintenanceInterval(Duration interval) {
    requireBetween("maintenanceInterval", interval, MIN_INTERVAL, MAX_INTERVAL);
    return new Options(durability, retention, maxStoreBytes, interval, limits, timeout, memory);
  }

  /**
   * Returns a copy with another limit on the keys and values that one transaction writes. A
   * transaction stays in the heap until it commits, so the limit also bounds the memory that it may
   * need for its reads and writes together. The default is about a quarter of the heap.
   *
   * @param bytes the limit in bytes; 1 byte to 1 GiB
   * @return the modified copy
   * @throws IllegalArgumentException if {@code bytes} is out of range
   */
  public Options withMaxTransactionBytes(long bytes) {
    requireBetween("maxTransactionBytes", bytes, 1L, 1024 * MEBIBYTE);
    return withLimits(limits.maxKeyBytes(), limits.maxValueBytes(), bytes);
  }

  /**
   * Returns a copy with other limits on the length of a key and of a value.
   *
   * @param keyBytes the longest key; 1 byte to 64 KiB, and 4 KiB by default
   * @param valueBytes the longest value; 1 byte to 1 GiB, and 8 MiB by default
   * @return the modified copy
   * @throws IllegalArgumentException if an argument is out of range
   */
  public Options withMaxEntryBytes(int keyBytes, int valueBytes) {
    requireBetween("keyBytes", keyBytes, 1, 64 << 10);
    requireBetween("valueBytes", valueBytes, 1, 1 << 30);
    return withLimits(keyBytes, valueBytes, limits.maxBytes());
  }

  private Options withLimits(int keyBytes, int valueBytes, long bytes) {
    var changed =
        new TransactionLimits(
            keyBytes, valueBytes, limits.maxOperations(), bytes, limits.maxActive());
    return new Options(
        durability, retention, maxStoreBytes, maintenanceInterval, changed, timeout, memory);
  }

  /**
   * Returns a copy with another limit on the time that a transaction may take. The default is 5
   * minutes.
   *
   * @param changed the limit; 1 ms to 365 days
   * @return the modified copy
   * @throws IllegalArgumentException if {@code changed} is out of range
   */
  public Options withTransactionTimeout(Duration changed) {
    requireBetween("transactionTimeout", changed, Duration.ofMillis(1), Duration.ofDays(365));
    return new Options(
        durability, retention, maxStoreBytes, maintenanceInterval, limits, changed, memory);
  }

  /**
   * Returns a copy with other limits on memory. Set them if several stores share one JVM, or if a
   * large store should cache more.
   *
   * @param unflushedBytes the heap for commits that are not flushed yet, at least 4 MiB. A flush
   *     begins at a quarter of this size, and recently flushed commits can take as much again. The
   *     default is an eighth of the heap, and at most 256 MiB.
   * @param readCacheBytes the memory outside the heap for recently used entries. The default is a
   *     sixteenth of the heap, and at most 64 MiB.
   * @param blockCacheBytes the memory outside the heap for blocks of the sorted files. The default
   *     is 128 MiB.
   * @return the modified copy
   * @throws IllegalArgumentException if an argument is negative or too small, or if the first
   *     exceeds the heap
   */
  public Options withMemory(long unflushedBytes, long readCacheBytes, long blockCacheBytes) {
    long heapBytes = Runtime.getRuntime().maxMemory();
    requireBetween("unflushedBytes", unflushedBytes, 4 * MEBIBYTE, heapBytes);
    requireBetween("readCacheBytes", readCacheBytes, 0L, Long.MAX_VALUE);
    requireBetween("blockCacheBytes", blockCacheBytes, 0L, Long.MAX_VALUE);
    var changed = new Memory(unflushedBytes, readCacheBytes, blockCacheBytes);
    return new Options(
        durability, retention, maxStoreBytes, maintenanceInterval, limits, timeout, changed);
  }

  static <T extends Comparable<T>> void requireBetween(String name, T value, T min, T max) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s must be between %s and %s, not %s.".formatted(name, min, max, value));
    }
  }
}
