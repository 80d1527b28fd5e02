package io.varve.embedded;

import io.varve.model.api.Durability;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import java.time.Duration;
import java.util.Objects;

/**
 * The options of {@link Varve#open}. Start from {@link #defaults}, and call a {@code with} method
 * for each option that you want to change. Each {@code with} method returns a modified copy. This
 * class is immutable and thread-safe.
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

  /** Returns the default options, which are the same as the defaults of the server. */
  public static Options defaults() {
    return new Options(
        Durability.SYNC_ON_COMMIT, RetentionPolicy.DEFAULTS, 0, Duration.ofMinutes(1));
  }

  /**
   * Returns a copy with another durability level. The level determines which failures a commit
   * survives once the commit has returned. The default is {@link Durability#SYNC_ON_COMMIT}.
   *
   * @param changed the durability level
   * @return the modified copy
   */
  public Options withDurability(Durability changed) {
    return new Options(
        Objects.requireNonNull(changed), retention, maxStoreBytes, maintenanceInterval);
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
    requireBetween("keepAge", keepAge, Duration.ZERO, MAX_KEEP_AGE);
    return new Options(
        durability,
        RetentionPolicy.of(new Retention(keepVersions, keepAge)),
        maxStoreBytes,
        maintenanceInterval);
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
    if (bytes < 0) {
      throw new IllegalArgumentException("maxStoreBytes must be 0 or more, not " + bytes + ".");
    }
    return new Options(durability, retention, bytes, maintenanceInterval);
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
    return new Options(durability, retention, maxStoreBytes, interval);
  }

  private static void requireBetween(String name, Duration value, Duration min, Duration max) {
    if (value.compareTo(min) < 0 || value.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "%s must be between %s and %s, not %s.".formatted(name, min, max, value));
    }
  }
}
