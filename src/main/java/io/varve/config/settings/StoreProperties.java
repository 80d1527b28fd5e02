package io.varve.config.settings;

import io.varve.backpressure.WriteRules;
import io.varve.config.settings.binding.ValueCheck;
import io.varve.log.LogRetention;
import io.varve.memtable.MemTableLimits;
import io.varve.model.Key;
import io.varve.model.api.Durability;
import io.varve.model.history.RetentionPolicy;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.cache.CacheLimits;
import io.varve.mvcc.holds.HoldLimits;
import io.varve.mvcc.idempotency.IdempotencyLimits;
import io.varve.runtime.SpareMemory;
import io.varve.security.access.KeyPrefixParser;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.store.DataDirectory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.util.unit.DataSize;

/**
 * Settings of the store.
 *
 * @param dataDir directory of the store. It is created if it does not exist
 * @param wal whether and how commits are logged
 * @param rocksdb settings of the storage engine
 * @param memtable limits on the memtables
 * @param cache the read cache
 * @param flush when memtables are written to SST files
 * @param prune which superseded versions are retained
 * @param idempotency limits on idempotency records
 * @param holds limits on holds
 * @param disk limits on the disk space of the store
 * @param recovery how the server starts after a crash
 * @param restore checkpoint, backup file or URL of a continuous backup that replaces the store when
 *     the server starts. Later starts with the same value do not restore again
 * @param restoreTo time or revision to restore from the continuous backup that varve.restore names.
 *     The default is the newest state in the backup
 * @param restoreIfEmpty whether varve.restore applies only to a new store or a new cluster. If
 *     true, varve.restore is ignored when a store already exists
 */
@ConfigurationProperties("varve")
public record StoreProperties(
    @DefaultValue("./data") Path dataDir,
    @DefaultValue Wal wal,
    @DefaultValue RocksDb rocksdb,
    @DefaultValue MemTable memtable,
    @DefaultValue Cache cache,
    @DefaultValue Flush flush,
    @DefaultValue Prune prune,
    @DefaultValue Idempotency idempotency,
    @DefaultValue Holds holds,
    @DefaultValue Disk disk,
    @DefaultValue Recovery recovery,
    @Nullable String restore,
    @Nullable String restoreTo,
    @DefaultValue("false") boolean restoreIfEmpty) {

  /** When the commit log is synced. */
  public enum Sync {
    /** Before a commit is acknowledged. */
    COMMIT,
    /** At an interval. */
    INTERVAL
  }

  /**
   * The durability of the commit log.
   *
   * @param enabled whether commits are written to the commit log. If false, a crash loses the data
   *     that has not been flushed
   * @param sync when the commit log is synced to disk: "commit" syncs before each commit is
   *     acknowledged, and "interval" syncs periodically
   * @param syncInterval time between two syncs of the commit log if varve.wal.sync is "interval"
   */
  public record Wal(
      @DefaultValue("true") boolean enabled,
      @DefaultValue("commit") Sync sync,
      @DefaultValue("100ms") Duration syncInterval) {
    public Wal {
      new ValueCheck("varve.wal").atLeast("sync-interval", syncInterval, "1ms");
    }

    Durability toDurability() {
      if (!enabled) {
        return Durability.FLUSH_ONLY;
      }
      return switch (sync) {
        case COMMIT -> Durability.SYNC_ON_COMMIT;
        case INTERVAL -> Durability.SYNC_ON_INTERVAL;
      };
    }
  }

  /**
   * Settings of the storage engine.
   *
   * @param blockCache native memory for the block cache of RocksDB
   * @param metaWriteBuffer native memory for one of RocksDB's own memtables, which buffer metadata
   * @param maxBackgroundJobs maximum number of compactions and flushes that RocksDB runs at the
   *     same time
   */
  public record RocksDb(
      @DefaultValue("128MB") DataSize blockCache,
      @DefaultValue("4MB") DataSize metaWriteBuffer,
      @DefaultValue("2") int maxBackgroundJobs) {
    public RocksDb {
      var check = new ValueCheck("varve.rocksdb");
      check.atLeast("block-cache", blockCache, "0B");
      check.atLeast("meta-write-buffer", metaWriteBuffer, "64KB");
      check.between("max-background-jobs", maxBackgroundJobs, 1, 64);
    }
  }

  /**
   * Limits on the memtables, which hold unflushed data.
   *
   * @param maxBytes maximum heap memory for unflushed data. At this size, writes wait for a flush.
   *     The value must be greater than varve.flush.max-bytes
   */
  public record MemTable(@DefaultValue("256MB") DataSize maxBytes) {
    public MemTable {
      new ValueCheck("varve.memtable").atLeast("max-bytes", maxBytes, "1B");
    }
  }

  /**
   * The read cache.
   *
   * @param maxBytes maximum memory of the read cache, which lies outside the heap and takes only
   *     the memory that the process can spare
   */
  public record Cache(@DefaultValue("1024MB") DataSize maxBytes) {
    public Cache {
      new ValueCheck("varve.cache").atLeast("max-bytes", maxBytes, "0B");
    }
  }

  /**
   * Settings of flushes, which write memtables to SST files. A flush starts as soon as the
   * interval, the size or the number of commits is reached.
   *
   * @param interval time between two scheduled flushes
   * @param maxBytes amount of unflushed data in the heap that triggers a flush
   * @param maxCommits number of unflushed commits that triggers a flush
   * @param minBytes amount of unflushed data below which a scheduled flush is skipped, until the
   *     data is two minutes old. This applies only if the commit log is enabled
   */
  public record Flush(
      @DefaultValue("60s") Duration interval,
      @DefaultValue("64MB") DataSize maxBytes,
      @DefaultValue("1000000") long maxCommits,
      @DefaultValue("4MB") DataSize minBytes) {
    public Flush {
      var check = new ValueCheck("varve.flush");
      check.atLeast("interval", interval, "10ms");
      check.atLeast("max-bytes", maxBytes, "1B");
      check.atLeast("max-commits", maxCommits, 1);
      check.atLeast("min-bytes", minBytes, "0B");
    }
  }

  /**
   * Settings of prune: which superseded versions are retained, and how often the remaining versions
   * are removed. The store remembers its retention, so a setting that is left out keeps its
   * previous value.
   *
   * @param interval time between two scheduled prunes
   * @param keepVersions number of newest versions of each key that are retained regardless of their
   *     age. If the setting was never set, the number is 10
   * @param keepAge how long a version is retained after a newer version has superseded it. If the
   *     setting was never set, the time is 7d
   * @param maxHistoryBytes maximum total size of superseded versions. If the setting was never set,
   *     the limit is 10GB, or a quarter of varve.disk.max-store-bytes or of the disk if that is
   *     less. This default limit applies only to keys whose keep-age was never set
   * @param rules retention rules, each with prefix, keep-age and keep-versions. A key follows the
   *     rule with the longest matching prefix. An empty list removes all rules
   */
  public record Prune(
      @DefaultValue("60s") Duration interval,
      @Nullable Integer keepVersions,
      @Nullable Duration keepAge,
      @Nullable DataSize maxHistoryBytes,
      @Nullable List<Rule> rules) {

    private static final String RULES = "varve.prune.rules";

    public Prune {
      var check = new ValueCheck("varve.prune");
      check.atLeast("interval", interval, "10ms");
      check.atLeast("keep-versions", keepVersions, 1);
      check.atLeast("keep-age", keepAge, "0s");
      check.atLeast("max-history-bytes", maxHistoryBytes, "1B");
      for (int i = 0; rules != null && i < rules.size(); i++) {
        rules.get(i).check(RULES + "[" + i + "]");
      }
    }

    RetentionPolicy toPolicy() {
      Long maxBytes = maxHistoryBytes == null ? null : maxHistoryBytes.toBytes();
      List<RetentionPolicy.Rule> parsed =
          rules == null
              ? null
              : IntStream.range(0, rules.size())
                  .mapToObj(i -> rules.get(i).toRule(RULES + "[" + i + "].prefix"))
                  .toList();
      try {
        return new RetentionPolicy(keepVersions, keepAge, maxBytes, parsed);
      } catch (IllegalArgumentException e) {
        throw new FailureAnalyzedException(
            "The setting " + RULES + " is not valid.", String.valueOf(e.getMessage()), e);
      }
    }
  }

  /**
   * The retention of the keys with a prefix.
   *
   * @param prefix the prefix, written as text, or as "b64:" followed by base64url
   * @param keepVersions replaces varve.prune.keep-versions for these keys
   * @param keepAge replaces varve.prune.keep-age for these keys
   */
  public record Rule(
      @Nullable String prefix, @Nullable Integer keepVersions, @Nullable Duration keepAge) {
    private static final int MAX_PREFIX_BYTES = 1024;

    /** Checks the values. The constructor cannot, because it does not know the rule's index. */
    private void check(String setting) {
      var check = new ValueCheck(setting);
      check.atLeast("keep-versions", keepVersions, 1);
      check.atLeast("keep-age", keepAge, "0s");
    }

    private RetentionPolicy.Rule toRule(String setting) {
      try {
        Key parsed = KeyPrefixParser.parse(Objects.requireNonNullElse(prefix, ""));
        if (parsed.length() > MAX_PREFIX_BYTES) {
          throw new IllegalArgumentException("is too long");
        }
        return new RetentionPolicy.Rule(parsed, keepVersions, keepAge);
      } catch (IllegalArgumentException e) {
        throw new FailureAnalyzedException(
            "The setting %s %s.".formatted(setting, e.getMessage()),
            ("Give each rule a prefix of 1 to %s bytes. For all other keys, set"
                    + " varve.prune.keep-age and varve.prune.keep-versions.")
                .formatted(MAX_PREFIX_BYTES),
            e);
      }
    }
  }

  /**
   * Limits on idempotency records, which let clients retry requests and commits safely. At the
   * limit, new requests with an idempotency key and new transactions get 503 until records expire.
   *
   * @param keepRequests how long the response to a request with an Idempotency-Key is stored. The
   *     outcome of an interactive transaction is stored as long, but for at most an hour
   * @param maxCount maximum number of stored responses and transaction outcomes
   * @param maxBytes maximum total size of the stored responses and transaction outcomes. The same
   *     limit applies separately to the responses that are stored for the slots of client
   *     libraries. The default is 1GB, or a 16th of varve.disk.max-store-bytes or of the disk if
   *     that is less
   */
  public record Idempotency(
      @DefaultValue("24h") Duration keepRequests,
      @DefaultValue("5000000") long maxCount,
      @Nullable DataSize maxBytes) {
    public Idempotency {
      var check = new ValueCheck("varve.idempotency");
      check.atLeast("keep-requests", keepRequests, "1s");
      check.atLeast("max-count", maxCount, 1);
      check.atLeast("max-bytes", maxBytes, "1B");
    }

    public Duration keepTransactions() {
      return keepRequests.toHours() < 1 ? keepRequests : Duration.ofHours(1);
    }

    /** Returns the limits on a disk of this size; {@code maxStoreBytes} is 0 without a quota. */
    public IdempotencyLimits toLimits(long diskBytes, long maxStoreBytes) {
      return new IdempotencyLimits(
          maxCount,
          maxBytes == null
              ? IdempotencyLimits.defaultMaxBytes(diskBytes, maxStoreBytes)
              : maxBytes.toBytes());
    }
  }

  /**
   * Limits on holds, which protect revisions from pruning. While a revision is held, its data stays
   * on disk. The commit log is retained too, from the first commit that changed any of that data.
   *
   * @param maxTtl maximum time for which a hold protects its revision without being renewed
   */
  public record Holds(@DefaultValue("7d") Duration maxTtl) {
    public Holds {
      new ValueCheck("varve.holds").between("max-ttl", maxTtl, "1ms", "3650d");
    }
  }

  /**
   * Limits on the disk space of the store.
   *
   * @param reserve free disk space below which writes to the folders that fill the store are
   *     refused with status 507. The reserve in effect is at most an eighth of the disk
   * @param maxStoreBytes size of the store (its quota) at which writes to the folders that fill it
   *     are refused with status 507. Other folders and locks may use a quarter more. With 0, there
   *     is no limit
   */
  public record Disk(
      @DefaultValue("1GB") DataSize reserve, @DefaultValue("0B") DataSize maxStoreBytes) {
    public Disk {
      var check = new ValueCheck("varve.disk");
      check.atLeast("reserve", reserve, "0B");
      check.atLeast("max-store-bytes", maxStoreBytes, "0B");
    }
  }

  /**
   * Settings for starting after a crash or a loss of data.
   *
   * @param acceptDataLoss whether the store accepts writes although durable commits are missing
   *     from it, or although it is waiting for a repair from its cluster
   * @param leaveCluster whether a node may start as a standalone store although its cluster has
   *     other members; its store then gets a new id, as after a restore
   */
  public record Recovery(
      @DefaultValue("false") boolean acceptDataLoss, @DefaultValue("false") boolean leaveCluster) {}

  /** The checkpoint to restore before the store opens, or null. */
  public @Nullable String checkpointToRestore() {
    return restore == null || restore.isBlank() ? null : restore.strip();
  }

  Path engineDirectory() {
    return DataDirectory.database(dataDir);
  }

  /** Returns the settings of RocksDB. */
  public RocksDbSettings toEngineSettings(DerivedLimits derived) {
    return RocksDbSettings.defaults(engineDirectory())
        .withBlockCacheBytes(rocksdb.blockCache().toBytes())
        .withMetaWriteBufferBytes(rocksdb.metaWriteBuffer().toBytes())
        .withMaxBackgroundJobs(rocksdb.maxBackgroundJobs())
        .forDisk(derived.diskBytes());
  }

  /** Returns the thresholds at which writes are delayed or rejected. */
  public WriteRules toRules() {
    return WriteRules.of(disk.reserve().toBytes(), disk.maxStoreBytes().toBytes());
  }

  /** Returns the settings of the store; throws if the memtable limits are in the wrong order. */
  public MvccSettings toSettings(LogRetention log) {
    if (memtable.maxBytes().compareTo(flush.maxBytes()) <= 0) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.memtable.max-bytes",
          memtable.maxBytes(),
          "It must be above varve.flush.max-bytes, which is " + flush.maxBytes() + ".");
    }
    return MvccSettings.defaults(dataDir)
        .with(wal.toDurability())
        .with(
            new MemTableLimits(
                flush.maxBytes().toBytes(), flush.maxCommits(), memtable.maxBytes().toBytes()))
        .with(
            new CacheLimits(
                cache.maxBytes().toBytes(),
                SpareMemory.isMeasurable() ? SpareMemory.ofThisProcess() : null))
        .with(prune.toPolicy())
        .with(log)
        .withAcceptDataLoss(recovery.acceptDataLoss())
        .with(new HoldLimits(HoldLimits.DEFAULTS.maxCount(), holds.maxTtl()));
  }
}
