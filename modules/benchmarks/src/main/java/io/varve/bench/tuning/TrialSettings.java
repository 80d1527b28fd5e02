package io.varve.bench.tuning;

import io.varve.memtable.MemTableLimits;
import io.varve.model.api.Durability;
import io.varve.model.history.Retention;
import io.varve.model.history.RetentionPolicy;
import io.varve.mvcc.MvccSettings;
import io.varve.storage.rocksdb.RocksDbSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * The settings of a store in a trial: the defaults of the service with some changes. Only {@code
 * prune.keep-age} differs, which is zero, so that a short trial pays for its prunes.
 */
record TrialSettings(RocksDbSettings engine, MvccSettings store) {
  static final String NAMES =
      "cache.max-bytes, flush.max-bytes, memtable.max-bytes, prune.keep-versions,"
          + " rocksdb.block-cache, rocksdb.max-background-jobs, rocksdb.sst-target-size, wal.sync";

  /**
   * Reads changes such as {@code flush.max-bytes=16MB,wal.sync=interval}, or {@code defaults}.
   *
   * @throws IllegalArgumentException if a name or a value is not known
   */
  static TrialSettings of(Path directory, String text) {
    Changes changes = Changes.parse(text);
    RocksDbSettings engine = RocksDbSettings.defaults(directory.resolve("db"));
    engine =
        engine
            .withBlockCacheBytes(changes.take("rocksdb.block-cache", engine.blockCacheBytes()))
            .withSstTargetBytes(changes.take("rocksdb.sst-target-size", engine.sstTargetBytes()))
            .withMaxBackgroundJobs(
                (int) changes.take("rocksdb.max-background-jobs", engine.maxBackgroundJobs()));
    MvccSettings defaults = MvccSettings.defaults(directory);
    MemTableLimits memTableLimits = defaults.limits().memTables();
    long versions =
        changes.take("prune.keep-versions", RetentionPolicy.DEFAULT_RETENTION.keepVersions());
    MvccSettings store =
        defaults
            .with(changes.takeDurability())
            .with(
                new MemTableLimits(
                    changes.take("flush.max-bytes", memTableLimits.flushBytes()),
                    memTableLimits.flushCommits(),
                    changes.take("memtable.max-bytes", memTableLimits.maxBytes())))
            .withCacheMaxBytes(
                changes.take("cache.max-bytes", defaults.limits().cache().maxBytes()))
            .with(RetentionPolicy.of(new Retention((int) versions, Duration.ZERO)));
    if (!changes.left().isEmpty()) {
      throw new IllegalArgumentException(changes.left().keySet() + " is none of " + NAMES + ".");
    }
    return new TrialSettings(engine, store);
  }

  /** The changes that have not been applied yet, by name. */
  private record Changes(Map<String, String> left) {
    static Changes parse(String text) {
      Map<String, String> values = new HashMap<>();
      for (String change : text.split(",")) {
        if (!change.equals("defaults")) {
          String[] parts = change.split("=", 2);
          values.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
      }
      return new Changes(values);
    }

    long take(String name, long otherwise) {
      String value = left.remove(name);
      if (value == null) {
        return otherwise;
      }
      int shift = value.endsWith("KB") ? 10 : value.endsWith("MB") ? 20 : 0;
      return Long.parseLong(shift == 0 ? value : value.substring(0, value.length() - 2)) << shift;
    }

    Durability takeDurability() {
      return switch (Objects.requireNonNullElse(left.remove("wal.sync"), "commit")) {
        case "commit" -> Durability.SYNC_ON_COMMIT;
        case "interval" -> Durability.SYNC_ON_INTERVAL;
        default -> throw new IllegalArgumentException("wal.sync is commit or interval.");
      };
    }
  }
}
