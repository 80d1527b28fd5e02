package io.varve.config;

import io.varve.admission.WriteRules;
import io.varve.log.LogRetention;
import io.varve.memtable.MemTableLimits;
import io.varve.model.Durability;
import io.varve.model.Retention;
import io.varve.model.history.HoldLimits;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.schema.IdempotencyLimits;
import io.varve.session.StoreManager.ReopenSettings;
import io.varve.storage.rocksdb.RocksDbSettings;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.NotNull;
import java.nio.file.Path;
import java.time.Duration;
import org.hibernate.validator.constraints.time.DurationMax;
import org.hibernate.validator.constraints.time.DurationMin;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.util.unit.DataSize;
import org.springframework.validation.annotation.Validated;

/**
 * The store itself.
 *
 * @param dataDir directory of the store; created if it does not exist
 * @param wal whether and how commits are written to the write-ahead log
 * @param rocksdb settings of the storage engine
 * @param memtable limits on unflushed data
 * @param cache the cache of flushed versions
 * @param flush when unflushed data is written to SST files
 * @param prune which superseded versions stay
 * @param idempotency limits on kept outcomes
 * @param holds limits on holds
 * @param page how long pages can be continued
 * @param disk limits on the disk space of the store
 * @param stall when writers are held up, and then refused, because compaction is behind
 * @param reopen when a store that has failed is opened again
 * @param recovery what a start does after a crash
 * @param revisionBlock revisions reserved at a time; after a crash as many may be skipped
 * @param restore name of the checkpoint that replaces the store, once; for a store that can no
 *     longer be opened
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
    @Valid @DefaultValue Reopen reopen,
    @Valid @DefaultValue Recovery recovery,
    @Min(1) @Max(1L << 32) @DefaultValue("1048576") long revisionBlock,
    @Nullable String restore) {

  /** When the write-ahead log is synced. */
  public enum Sync {
    /** Before a commit is acknowledged. */
    COMMIT,
    /** At an interval. */
    INTERVAL
  }

  /**
   * The write-ahead log.
   *
   * @param enabled whether commits are logged; if not, a crash loses what is not flushed
   * @param sync whether a commit waits until it is on stable storage, or syncs come at an interval
   * @param syncInterval how often the log is synced with sync "interval"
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
   * @param blockCache native memory for blocks of SST files
   * @param metaWriteBuffer native memory of one memtable of the metadata
   * @param maxBackgroundJobs compactions and memtable flushes at a time
   * @param sstTargetSize size of an SST file
   */
  public record RocksDb(
      @NotNull @MinSize("0B") @DefaultValue("128MB") DataSize blockCache,
      @NotNull @MinSize("64KB") @DefaultValue("4MB") DataSize metaWriteBuffer,
      @Min(1) @Max(64) @DefaultValue("2") int maxBackgroundJobs,
      @NotNull @MinSize("4KB") @DefaultValue("64MB") DataSize sstTargetSize) {}

  /**
   * Data that is not flushed.
   *
   * @param maxBytes estimated heap bytes of unflushed data at which writers wait, and in the end
   *     are refused; above varve.flush.max-bytes
   */
  public record MemTable(@NotNull @MinSize("1B") @DefaultValue("256MB") DataSize maxBytes) {}

  /**
   * The cache of flushed versions.
   *
   * @param maxBytes heap bytes it may hold
   */
  public record Cache(@NotNull @MinSize("0B") @DefaultValue("64MB") DataSize maxBytes) {}

  /**
   * When unflushed data is written to SST files: at the first of these limits.
   *
   * @param interval time between two flushes
   * @param maxBytes estimated heap bytes of unflushed data
   * @param maxCommits unflushed commits
   * @param minBytes with the write-ahead log on, scheduled flushes are skipped below this size,
   *     until a commit has waited for two minutes
   * @param onStart whether to flush once when the service has started
   */
  public record Flush(
      @NotNull @DurationMin(millis = 10) @DefaultValue("60s") Duration interval,
      @NotNull @MinSize("1B") @DefaultValue("64MB") DataSize maxBytes,
      @Min(1) @DefaultValue("1000000") long maxCommits,
      @NotNull @MinSize("0B") @DefaultValue("4MB") DataSize minBytes,
      @DefaultValue("false") boolean onStart) {}

  /**
   * Which superseded versions stay, and when the others are removed.
   *
   * @param interval time between two prunes
   * @param keepVersions number of newest versions of each key that always stay
   * @param keepAge how long a version stays after it was superseded
   * @param budget how long a prune may take before it leaves the rest to the next one
   */
  public record Prune(
      @NotNull @DurationMin(millis = 10) @DefaultValue("60s") Duration interval,
      @Min(1) @DefaultValue("10") int keepVersions,
      @NotNull @DurationMin @DefaultValue("5m") Duration keepAge,
      @NotNull @DurationMin(millis = 1) @DefaultValue("5s") Duration budget) {}

  /**
   * Limits on kept outcomes, which let clients repeat requests and commits safely. At the limit,
   * requests with an idempotency key and transactions get 503 until there is room again.
   *
   * @param keepRequests how long the answer to a request with an idempotency key is kept
   * @param keepTransactions how long the outcome of an interactive transaction is kept
   * @param maxCount outcomes kept at a time
   * @param maxBytes bytes of outcomes kept at a time, on disk
   */
  public record Idempotency(
      @NotNull @DurationMin(seconds = 1) @DefaultValue("24h") Duration keepRequests,
      @NotNull @DurationMin(seconds = 1) @DefaultValue("1h") Duration keepTransactions,
      @Min(1) @DefaultValue("5000000") long maxCount,
      @NotNull @MinSize("1B") @DefaultValue("1GB") DataSize maxBytes) {}

  /**
   * Limits on holds, which are revisions kept from pruning on request. While a revision is held,
   * its data stays on disk. So does the log, from the first commit that changed any of that data.
   *
   * @param max revisions held at a time
   * @param maxTtl longest time that a hold may last without being renewed
   */
  public record Holds(
      @Min(1) @DefaultValue("100") int max,
      @NotNull @DurationMin(millis = 1) @DurationMax(days = 3650) @DefaultValue("7d")
          Duration maxTtl) {}

  /**
   * Settings of reads page by page.
   *
   * @param lease how long the revision of a page stays readable for the next page
   * @param maxLeases revisions kept for further pages at a time; above it the oldest is released
   *     early
   */
  public record Page(
      @NotNull @DurationMin(millis = 1) @DefaultValue("60s") Duration lease,
      @Min(1) @DefaultValue("10000") int maxLeases) {}

  /**
   * Limits on the disk space of the store.
   *
   * @param reserve space that must stay free, at most an eighth of the disk; below it writes get
   *     507, while deletes are accepted down to half of it
   * @param maxStoreBytes size of the store from which writes get 507; 0 for no limit
   * @param checkInterval how often the disk and the engine are checked
   */
  public record Disk(
      @NotNull @MinSize("0B") @DefaultValue("1GB") DataSize reserve,
      @NotNull @MinSize("0B") @DefaultValue("0B") DataSize maxStoreBytes,
      @NotNull @DurationMin(millis = 10) @DefaultValue("500ms") Duration checkInterval) {}

  /**
   * When writers are held up, and then refused with WRITE_STALL, because compaction is behind.
   *
   * @param level0Slow files at level 0 from which writers are held up; each read searches all of
   *     them
   * @param level0Stop files at level 0 from which writers are refused
   * @param compactionSlow bytes waiting for compaction from which writers are held up
   * @param compactionStop bytes waiting for compaction from which writers are refused
   */
  public record Stall(
      @Min(1) @DefaultValue("64") long level0Slow,
      @Min(2) @DefaultValue("256") long level0Stop,
      @NotNull @MinSize("1B") @DefaultValue("16GB") DataSize compactionSlow,
      @NotNull @MinSize("1B") @DefaultValue("64GB") DataSize compactionStop) {}

  /**
   * When a store that has failed is opened again.
   *
   * @param firstPause pause after the failure; each further pause is twice the previous one
   * @param longestPause longest pause, except in a cluster, where pauses do not grow; a store that
   *     was open for longer than this starts again with the first pause
   */
  public record Reopen(
      @NotNull @DurationMin(millis = 1) @DefaultValue("1s") Duration firstPause,
      @NotNull @DurationMin(millis = 1) @DefaultValue("1m") Duration longestPause) {
    ReopenSettings toSettings() {
      if (firstPause.compareTo(longestPause) > 0) {
        throw new InvalidConfigurationPropertyValueException(
            "varve.reopen.longest-pause", longestPause, "It must not be below the first pause.");
      }
      return new ReopenSettings(firstPause, longestPause);
    }
  }

  /**
   * The start after a crash.
   *
   * @param acceptDataLoss whether to accept writes although commits that were on stable storage are
   *     missing, or the store leaves its cluster while it awaits a repair
   * @param leaveCluster whether a store that is started without varve.cluster.enabled may leave a
   *     cluster that has other members
   */
  public record Recovery(
      @DefaultValue("false") boolean acceptDataLoss, @DefaultValue("false") boolean leaveCluster) {}

  /** The checkpoint to restore before the store opens, or null. */
  @Nullable String checkpointToRestore() {
    return restore == null || restore.isBlank() ? null : restore.strip();
  }

  Path engineDirectory() {
    return dataDir.resolve("db");
  }

  RocksDbSettings toEngineSettings() {
    return RocksDbSettings.defaults(engineDirectory())
        .withBlockCacheBytes(rocksdb.blockCache().toBytes())
        .withMetaWriteBufferBytes(rocksdb.metaWriteBuffer().toBytes())
        .withMaxBackgroundJobs(rocksdb.maxBackgroundJobs())
        .withSstTargetBytes(rocksdb.sstTargetSize().toBytes());
  }

  /** Returns when writes are held up or refused. */
  WriteRules toRules() {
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

  MvccSettings toSettings(LogRetention log) {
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
            new Retention(prune.keepVersions(), prune.keepAge()),
            log,
            recovery.acceptDataLoss(),
            revisionBlock)
        .with(new IdempotencyLimits(idempotency.maxCount(), idempotency.maxBytes().toBytes()))
        .with(new HoldLimits(holds.max(), holds.maxTtl()));
  }
}
