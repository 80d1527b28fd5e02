package io.varve.embedded;

import io.varve.model.Durability;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import java.time.Duration;
import java.util.Objects;

/**
 * The options of {@link Varve#open}. Start from {@link #defaults}; each {@code with} method returns
 * a changed copy, and throws {@link IllegalArgumentException} for a value that is out of range.
 * Immutable and thread-safe.
 */
public final class Options {
  private static final Duration MIN_INTERVAL = Duration.ofMillis(10);
  private static final Duration MAX_INTERVAL = Duration.ofDays(1);
  private static final Duration MAX_KEEP_AGE = Duration.ofDays(36_500);

  final Durability durability;
  final RetentionPolicy retention;
  final long maxStoreBytes;
  final Duration maintenanceInterval;

  private Options(
      Durability durability,
      RetentionPolicy retention,
      long maxStoreBytes,
      Duration maintenanceInterval) {
    this.durability = durability;
    this.retention = retention;
    this.maxStoreBytes = maxStoreBytes;
    this.maintenanceInterval = maintenanceInterval;
  }

  /** Returns the defaults, which are those of the server. */
  public static Options defaults() {
    return new Options(
        Durability.SYNC_ON_COMMIT, RetentionPolicy.DEFAULTS, 0, Duration.ofMinutes(1));
  }

  /**
   * Sets what a commit has survived when it returns. The default is {@link
   * Durability#SYNC_ON_COMMIT}.
   */
  public Options withDurability(Durability changed) {
    return new Options(
        Objects.requireNonNull(changed), retention, maxStoreBytes, maintenanceInterval);
  }

  /**
   * Sets which old versions are kept. A version is pruned only if both rules allow that. The store
   * remembers its retention, so the retention stays in force when the store is opened without this
   * option. A new store keeps 10 versions and 7 days.
   *
   * @param keepVersions how many of the newest versions of each key are kept; 1 or more
   * @param keepAge how long a version is kept after it was superseded; 0 to 36,500 days
   */
  public Options withRetention(int keepVersions, Duration keepAge) {
    requireBetween("keepAge", keepAge, Duration.ZERO, MAX_KEEP_AGE);
    return new Options(
        durability,
        RetentionPolicy.of(new Retention(keepVersions, keepAge)),
        maxStoreBytes,
        maintenanceInterval);
  }

  /**
   * Sets the size of the store's files from which puts are refused with {@code DISK_FULL}. Deletes
   * are still accepted then. The default is 0, for no limit.
   */
  public Options withMaxStoreBytes(long bytes) {
    if (bytes < 0) {
      throw new IllegalArgumentException("maxStoreBytes must be 0 or more, not " + bytes + ".");
    }
    return new Options(durability, retention, bytes, maintenanceInterval);
  }

  /**
   * Sets the time between two scheduled flushes, and between two prunes: 10 ms to 1 day. The
   * default is 1 minute.
   */
  public Options withMaintenanceInterval(Duration interval) {
    requireBetween("maintenanceInterval", interval, MIN_INTERVAL, MAX_INTERVAL);
    return new Options(durability, retention, maxStoreBytes, interval);
  }

  private static void requireBetween(String name, Duration value, Duration min, Duration max) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s must be between %s and %s, not %s.".formatted(name, min, max, value));
    }
  }
}
