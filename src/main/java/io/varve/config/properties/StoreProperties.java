package io.varve.config.properties;

import io.varve.admission.WriteRules;
import io.varve.bootstrap.DataDirectory;
import io.varve.log.LogRetention;
import io.varve.memtable.MemTableLimits;
import io.varve.model.Durability;
import io.varve.model.Key;
import io.varve.model.history.HoldLimits;
import io.varve.model.history.RetentionPolicy;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.schema.IdempotencyLimits;
import io.varve.security.access.KeyPrefixParser;
import io.varve.session.StoreManager.ReopenSettings;
import io.varve.storage.rocksdb.RocksDbSettings;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotNull;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.diagnostics.FailureAnalyzedException;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.annotation.Validated;

/**
 * Settings of the store.
 *
 * @param dataDir directory of the store; created if it does not exist
 * @param wal whether and how commits are logged
 * @param rocksdb settings of the storage engine
 * @param memtable limits on the memtables
 * @param cache the read cache
 * @param flush when memtables are written to SST files
 * @param prune which superseded versions stay
 * @param idempotency limits on idempotency records
 * @param holds limits on holds
 * @param page how long pages can be continued
 * @param disk limits on the disk space of the store
 * @param stall when writes are delayed or rejected because compaction is behind
 * @param recovery what a start does after a crash
 * @param testing values that only tests change
 * @param restore checkpoint, backup file or URL of a backup that replaces the store once, at the
 *     start
 * @param restoreTo time or revision to which the URL in varve.restore is restored; the newest by
 *     default
 * @param restoreIfEmpty whether varve.restore only fills a new store or cluster, and is otherwise
 *     ignored
 */
@Validated
@ConfigurationProperties("varve")
public record StoreProperties(
    @NotNull @DefaultValue("./data") Path dataDir,
    @Valid @DefaultValue Wal wal,
    @Valid @DefaultValue RocksDb rocksdb,
    @Valid @DefaultValue MemTable memtable,
    @Valid @DefaultValue Cache cache,
    @Valid @DefaultValue Flush flush,
    @Valid @DefaultValue Prune prune,
    @Valid @DefaultValue Idempotency idempotency,
    @Valid @DefaultValue Holds holds,
    @Valid @DefaultValue Page page,
    @Valid @DefaultValue Disk disk,
    @Valid @DefaultValue Stall stall,
    @Valid @DefaultValue Recovery recovery,
    @Valid @DefaultValue Testing testing,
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
   * @param enabled whether commits are logged; if not, a crash loses unflushed data
   * @param sync whether the log is synced on each "commit" or at an "interval"
   * @param syncInterval time between two syncs of the log with sync "interval"
   */
  public record Wal(
      @DefaultValue("true") boolean enabled,
      @NotNull @DefaultValue("commit") Sync sync,
      @NotNull @DurationMin(millis = 1) @DefaultValue("100ms") Duration syncInterval) {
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
   * @param metaWriteBuffer native memory of one RocksDB memtable for metadata
   * @param maxBackgroundJobs concurrent compactions and flushes of RocksDB
   * @param sstTargetSize target size of an SST file
   */
  public record RocksDb(
      @NotNull @MinDataSize("0B") @DefaultValue("128MB") DataSize blockCache,
      @NotNull @MinDataSize("64KB") @DefaultValue("4MB") DataSize metaWriteBuffer,
      @Min(1) @Max(64) @DefaultValue("2") int maxBackgroundJobs,
      @NotNull @MinDataSize("4KB") @DefaultValue("64MB") DataSize sstTargetSize) {}

  /**
   * Limits on the memtables, which hold unflushed data.
   *
   * @param maxBytes heap for unflushed data, at which writes stall; must exceed
   *     varve.flush.max-bytes
   */
  public record MemTable(@NotNull @MinDataSize("1B") @DefaultValue("256MB") DataSize maxBytes) {}

  /**
   * The read cache.
   *
   * @param maxBytes heap for the read cache of flushed versions
   */
  public record Cache(@NotNull @MinDataSize("0B") @DefaultValue("64MB") DataSize maxBytes) {}

  /**
   * When memtables are written to SST files: at the first of these limits.
   *
   * @param interval time between two scheduled flushes
   * @param maxBytes heap of unflushed data that triggers a flush
   * @param maxCommits number of unflushed commits that triggers a flush
   * @param minBytes size below which scheduled flushes of logged data wait up to two minutes
   */
  public record Flush(
      @NotNull @DurationMin(millis = 10) @DefaultValue("60s") Duration interval,
      @NotNull @MinDataSize("1B") @DefaultValue("64MB") DataSize maxBytes,
      @Min(1) @DefaultValue("1000000") long maxCommits,
      @NotNull @MinDataSize("0B") @DefaultValue("4MB") DataSize minBytes) {}

  /**
   * Which superseded versions are retained, and when the others are removed. The store remembers
   * its retention, so a setting that is left out keeps the value that it had.
   *
   * @param interval time between two scheduled prunes
   * @param keepVersions newest versions of each key that are retained at any age; 10 if never set
   * @param keepAge how long a version is retained after it was superseded; 7d if never set
   * @param maxHistoryBytes bound on superseded versions; if never set, 10GB or a quarter of the
   *     quota or the disk, and only for keys whose keep-age was never set
   * @param rules list of prefix, keep-age and keep-versions, of which the longest matching prefix
   *     decides; an empty list removes all rules
   * @param budget maximum duration of one prune; the next one resumes its work
   */
  public record Prune(
      @NotNull @DurationMin(millis = 10) @DefaultValue("60s") Duration interval,
      @Min(1) @Nullable Integer keepVersions,
      @DurationMin @Nullable Duration keepAge,
      @MinDataSize("1B") @Nullable DataSize maxHistoryBytes,
      @Nullable List<@Valid Rule> rules,
      @NotNull @DurationMin(millis = 1) @DefaultValue("5s") Duration budget) {
    private static final String RULES = "varve.prune.rules";

    RetentionPolicy toPolicy() {
      Long maxBytes = maxHistoryBytes == null ? null : maxHistoryBytes.toBytes();
      List<RetentionPolicy.Rule> parsed = rules == null ? null : parse(rules);
      try {
        return new RetentionPolicy(keepVersions, keepAge, maxBytes, parsed);
      } catch (IllegalArgumentException e) {
        throw new FailureAnalyzedException(
            "The setting " + RULES + " is not valid.", String.valueOf(e.getMessage()), e);
      }
    }

    private static List<RetentionPolicy.Rule> parse(List<Rule> rules) {
      return IntStream.range(0, rules.size())
          .mapToObj(i -> rules.get(i).toRule(RULES + "[" + i + "].prefix"))
          .toList();
    }
  }

  /**
   * The retention of the keys with a prefix.
   *
   * @param prefix the prefix, as text or as "b64:" and base64url
   * @param keepVersions replaces varve.prune.keep-versions for these keys
   * @param keepAge replaces varve.prune.keep-age for these keys
   */
  public record Rule(
      @Nullable String prefix,
      @Min(1) @Nullable Integer keepVersions,
      @DurationMin @Nullable Duration keepAge) {
    private static final int MAX_PREFIX_BYTES = 1024;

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
   * limit, requests with an idempotency key and transactions get 503 until records expire.
   *
   * @param keepRequests how long the response to a request with an Idempotency-Key is stored
   * @param keepTransactions how long the outcome of an interactive transaction is stored
   * @param maxCount maximum number of stored idempotency records
   * @param maxBytes maximum disk space of all idempotency records
   */
  public record Idempotency(
      @NotNull @DurationMin(seconds = 1) @DefaultValue("24h") Duration keepRequests,
      @NotNull @DurationMin(seconds = 1) @DefaultValue("1h") Duration keepTransactions,
      @Min(1) @DefaultValue("5000000") long maxCount,
      @NotNull @MinDataSize("1B") @DefaultValue("1GB") DataSize maxBytes) {}

  /**
   * Limits on holds, which protect revisions from pruning. While a revision is held, its data stays
   * on disk. So does the log, from the first commit that changed any of that data.
   *
   * @param max maximum number of holds
   * @param maxTtl maximum lifetime of a hold without renewal
   */
  public record Holds(
      @Min(1) @DefaultValue("100") int max,
      @NotNull @DurationMin(millis = 1) @DurationMax(days = 3650) @DefaultValue("7d")
          Duration maxTtl) {}

  /**
   * Settings of paged reads.
   *
   * @param lease how long a scan's revision stays readable for its next page
   */
  public record Page(@NotNull @DurationMin(millis = 1) @DefaultValue("60s") Duration lease) {}

  /**
   * Limits on the disk space of the store.
   *
   * @param reserve free space below which writes get 507; at most an eighth of the disk
   * @param maxStoreBytes store size at which writes get 507; 0 for no limit
   */
  public record Disk(
      @NotNull @MinDataSize("0B") @DefaultValue("1GB") DataSize reserve,
      @NotNull @MinDataSize("0B") @DefaultValue("0B") DataSize maxStoreBytes) {}

  /**
   * When writes are delayed, and then rejected with WRITE_STALL, because compaction is behind.
   *
   * @param level0Slow SST files at level 0 at which writes are delayed
   * @param level0Stop SST files at level 0 at which writes are rejected
   * @param compactionSlow pending compaction bytes at which writes are delayed
   * @param compactionStop pending compaction bytes at which writes are rejected
   */
  public record Stall(
      @Min(1) @DefaultValue("64") long level0Slow,
      @Min(2) @DefaultValue("256") long level0Stop,
      @NotNull @MinDataSize("1B") @DefaultValue("16GB") DataSize compactionSlow,
      @NotNull @MinDataSize("1B") @DefaultValue("64GB") DataSize compactionStop) {}

  /**
   * Values that are constants in production. Tests of a whole server lower them, to reach in
   * seconds what otherwise takes hours. They are unsupported, and left out of the configuration
   * metadata.
   *
   * @param revisionBlock revisions reserved at a time; after a crash as many may be skipped
   * @param monitorInterval how often the disk and the engine are checked
   * @param expiryInterval how often expired keys, holds and transactions are removed
   * @param reopenDelay delay before the first attempt to reopen a failed store
   */
  public record Testing(
      @Min(1) @Max(1L << 32) @DefaultValue("1048576") long revisionBlock,
      @NotNull @DurationMin(millis = 10) @DefaultValue("500ms") Duration monitorInterval,
      @NotNull @DurationMin(millis = 10) @DefaultValue("1s") Duration expiryInterval,
      @NotNull @DurationMin(millis = 1) @DurationMax(minutes = 1) @DefaultValue("1s")
          Duration reopenDelay) {}

  /** Returns the backoff between attempts to reopen a failed store. */
  public ReopenSettings toReopenSettings() {
    return new ReopenSettings(testing.reopenDelay(), ReopenSettings.DEFAULTS.longestPause());
  }

  /**
   * The start after a crash.
   *
   * @param acceptDataLoss whether to accept writes although durable commits are lost or await
   *     repair
   * @param leaveCluster whether a store started standalone may leave a cluster with other members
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
  public RocksDbSettings toEngineSettings() {
    return RocksDbSettings.defaults(engineDirectory())
        .withBlockCacheBytes(rocksdb.blockCache().toBytes())
        .withMetaWriteBufferBytes(rocksdb.metaWriteBuffer().toBytes())
        .withMaxBackgroundJobs(rocksdb.maxBackgroundJobs())
        .withSstTargetBytes(rocksdb.sstTargetSize().toBytes());
  }

  /** Returns the thresholds at which writes are delayed or rejected. */
  public WriteRules toRules() {
    if (stall.level0Slow() >= stall.level0Stop()) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.stall.level0-stop",
          stall.level0Stop(),
          "It must be above varve.stall.level0-slow.");
    }
    if (stall.compactionSlow().compareTo(stall.compactionStop()) >= 0) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.stall.compaction-stop",
          stall.compactionStop(),
          "It must be above varve.stall.compaction-slow.");
    }
    return new WriteRules(
        disk.reserve().toBytes(),
        disk.maxStoreBytes().toBytes(),
        stall.level0Slow(),
        stall.level0Stop(),
        stall.compactionSlow().toBytes(),
        stall.compactionStop().toBytes());
  }

  /** Returns the settings of the store; throws if the memtable limits are in the wrong order. */
  public MvccSettings toSettings(LogRetention log) {
    if (memtable.maxBytes().compareTo(flush.maxBytes()) <= 0) {
      throw new InvalidConfigurationPropertyValueException(
          "varve.memtable.max-bytes",
          memtable.maxBytes(),
          "It must be above varve.flush.max-bytes, which is " + flush.maxBytes() + ".");
    }
    return new MvccSettings(
            dataDir,
            wal.toDurability(),
            new MemTableLimits(
                flush.maxBytes().toBytes(), flush.maxCommits(), memtable.maxBytes().toBytes()),
            cache.maxBytes().toBytes(),
            prune.toPolicy(),
            log,
            recovery.acceptDataLoss(),
            testing.revisionBlock())
        .with(new IdempotencyLimits(idempotency.maxCount(), idempotency.maxBytes().toBytes()))
        .with(new HoldLimits(holds.max(), holds.maxTtl()));
  }
}
