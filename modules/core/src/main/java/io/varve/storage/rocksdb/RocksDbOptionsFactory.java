package io.varve.storage.rocksdb;

import com.sun.management.UnixOperatingSystemMXBean;
import io.varve.model.Invariant;
import io.varve.storage.ColumnFamily;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Properties;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.ChecksumType;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompactRangeOptions.BottommostLevelCompaction;
import org.rocksdb.CompactionPriority;
import org.rocksdb.CompactionStyle;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.DataBlockIndexType;
import org.rocksdb.Env;
import org.rocksdb.HistogramType;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SkipListMemTableConfig;
import org.rocksdb.SstFileManager;
import org.rocksdb.Statistics;
import org.rocksdb.StatsLevel;
import org.rocksdb.TablePropertiesCollectorFactory;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteOptions;

/**
 * Creates RocksDB options from settings. Options that affect durability, memory or stalls are
 * always set explicitly, even if they equal RocksDB's current defaults. All objects belong to the
 * given handles.
 */
final class RocksDbOptionsFactory {
  private static final long KIB = 1024;
  private static final long MIB = 1024 * KIB;

  /** The newest table format of the RocksDB version in use. */
  private static final int TABLE_FORMAT_VERSION = 7;

  /** One seek may skip this many removed entries before the caller bounds it. */
  private static final int POINT_READ_MAX_SKIPPED = 64;

  /**
   * The number of files at level 0 that triggers a compaction of the versions. The number is small
   * because a seek reads a block in every file at level 0.
   */
  private static final int LEVEL_0_FILES = 4;

  /**
   * The number of files at level 0 while compaction is postponed. The files of eight large flushes
   * then share one rewrite of the next level.
   */
  private static final int POSTPONED_LEVEL_0_FILES = 16;

  /**
   * A block of the metadata ends before a row that would overfill it, if at most this percentage of
   * the block is free; 100 would turn this behavior off. With RocksDB's default of 10, a large row
   * joins the small rows before it, and each read of a small row then reads the large row too.
   */
  private static final int META_BLOCK_FREE_PERCENT = 99;

  /**
   * The size of one partition of an index. The top level of an index stays in memory, and has a key
   * for each partition. A partition must therefore hold many entries even of the longest keys.
   * Entries must also share their prefixes, because the versions of a key differ only at their end.
   */
  private static final long INDEX_PART_BYTES = 8 * KIB;

  private static final int INDEX_RESTART_INTERVAL = 16;

  /** About 1 % of the lookups of a missing row pass the filter. */
  static final int FILTER_BITS_PER_KEY = 10;

  /** The size of the first level below level 0, in files of the target size. */
  static final int BASE_LEVEL_FILES = 4;

  /** A file is compacted again if half of this many consecutive rows are tombstones. */
  private static final int DELETION_WINDOW_ROWS = 4096;

  /**
   * The bytes of block cache per open file. With the default block cache, this ratio allows 4,096
   * open files, which hold up to 256 GB.
   */
  private static final long CACHE_BYTES_PER_OPEN_FILE = 32 * KIB;

  private static final int MIN_OPEN_FILES = 256;

  private static final long LITTLE_CACHE_BYTES = 32 * MIB;

  /** Files are written, and read for compactions, in steps that delay no other call for long. */
  private static final long IO_STEP_BYTES = 256 * KIB;

  /**
   * Replaced files are cut off in steps. A file system that discards freed blocks would otherwise
   * keep the disk from all reads and syncs, for as long as 30 ms for each file.
   */
  private static final long DELETION_STEP_BYTES = MIB;

  private static final long DELETED_BYTES_PER_SECOND = 256 * MIB;

  private final RocksDbSettings settings;
  private final RocksDbHandles handles;
  private final Statistics statistics;
  private final Cache cache;
  private final BloomFilter filter;
  private final SstFileManager deletions;

  private boolean autoCompactions = true;

  RocksDbOptionsFactory(RocksDbSettings settings, RocksDbHandles handles) throws RocksDBException {
    this.settings = settings;
    this.handles = handles;
    // First, so closed last. Histograms are off, because they read the clock in each operation and
    // because durations are measured above this layer.
    this.statistics = handles.own(new Statistics(EnumSet.allOf(HistogramType.class)));
    statistics.setStatsLevel(StatsLevel.EXCEPT_DETAILED_TIMERS);
    boolean strictCapacity = false; // a read must not fail because the cache is full
    double highPriorityShare = 0.8; // for index blocks, so that scans do not evict them
    int shardBits = -1; // chosen by RocksDB
    this.cache =
        handles.own(
            new LRUCache(settings.blockCacheBytes(), shardBits, strictCapacity, highPriorityShare));
    this.filter = handles.own(new BloomFilter(FILTER_BITS_PER_KEY));
    this.deletions =
        handles.own(
            new SstFileManager(
                Env.getDefault(),
                null,
                0,
                SstFileManager.MAX_TRASH_DB_RATION_DEFAULT,
                DELETION_STEP_BYTES));
  }

  /** Sets whether replaced files are deleted in steps, which frees their space later. */
  void paceDeletions(boolean isPaced) {
    deletions.setDeleteRateBytesPerSecond(isPaced ? DELETED_BYTES_PER_SECOND : 0);
  }

  Statistics statistics() {
    return statistics;
  }

  /** Sets whether column families compact by themselves, for the options created from now on. */
  void setAutoCompactions(boolean enabled) {
    autoCompactions = enabled;
  }

  boolean hasAutoCompactions() {
    return autoCompactions;
  }

  long blockCacheBytes() {
    return settings.blockCacheBytes();
  }

  /**
   * Whether the blocks in use could outgrow the block cache. A seek holds one block of each file at
   * level 0, as does a compaction, and a block is at least as large as its largest value. With
   * little memory, the store therefore limits the number of concurrent seeks and of files at level
   * 0.
   */
  boolean hasLittleMemory() {
    return settings.blockCacheBytes() < LITTLE_CACHE_BYTES;
  }

  long sstTargetBytes() {
    return settings.sstTargetBytes();
  }

  /** The memory for the index and the filter of a file that a compaction writes. */
  long sstWriterBytes() {
    return Math.clamp(settings.blockCacheBytes() / 4, 8 * MIB, 32 * MIB);
  }

  Cache blockCache() {
    return cache;
  }

  DBOptions database(boolean createMissing) {
    DBOptions options = handles.own(fromProperties());
    options.setCreateIfMissing(createMissing).setCreateMissingColumnFamilies(createMissing);
    writeAheadLog(options);
    failures(options);
    resources(options);
    options.setStatistics(statistics);
    return options;
  }

  /** Options of a read-only database, whose directory must not be changed. */
  DBOptions readOnlyDatabase(Path infoLogDirectory) {
    return database(false)
        .setDbLogDir(infoLogDirectory.toString())
        // Data recovered from the write-ahead log stays in memory.
        .setAvoidFlushDuringRecovery(true)
        .setAvoidFlushDuringShutdown(true);
  }

  /**
   * Creates database options, starting with the options that can be set only by name. Every opening
   * of a database uses these options.
   */
  static DBOptions fromProperties() {
    var properties = new Properties();
    // Opening fails if a write-ahead log that was synced in full is missing or too short.
    properties.setProperty("track_and_verify_wals_in_manifest", "true");
    DBOptions options = DBOptions.getDBOptionsFromProps(properties);
    Invariant.check(options != null, "RocksDB must accept the options that are set by name");
    return options;
  }

  private void writeAheadLog(DBOptions options) {
    options
        // The metadata is always logged first, so its flushes need not be atomic.
        .setAtomicFlush(false)
        // A torn last record is the end of the log; what lies before it is kept.
        .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
        // Recovered data is rewritten and synced before it can be read.
        .setAvoidFlushDuringRecovery(false)
        .setAvoidFlushDuringShutdown(false)
        // A small column family that is never full would otherwise keep every log alive.
        .setMaxTotalWalSize(2 * settings.metaWriteBufferBytes())
        // Must stay off: together with a synced write it can lose or repeat records.
        .setManualWalFlush(false)
        // A reused file would hide where the log ends.
        .setRecycleLogFileNum(0)
        .setWalTtlSeconds(0)
        .setWalSizeLimitMB(0)
        // Every write is synced.
        .setWalBytesPerSync(0)
        .setUseFsync(false); // fdatasync
    options
        // Metadata is written rarely, so concurrent writes bring no benefit.
        .setAllowConcurrentMemtableWrite(false)
        .setEnablePipelinedWrite(false)
        .setUnorderedWrite(false)
        .setTwoWriteQueues(false);
  }

  private static void failures(DBOptions options) {
    options
        .setParanoidChecks(true)
        // After a background error the owner reopens the database; RocksDB must not retry by
        // itself: after a failed sync the kernel may have dropped the pages.
        .setMaxBgErrorResumeCount(0)
        .setBestEffortsRecovery(false);
  }

  private void resources(DBOptions options) {
    options
        .setMaxBackgroundJobs(settings.maxBackgroundJobs())
        .setMaxSubcompactions(1)
        .setMaxOpenFiles(maxOpenFiles())
        // Otherwise the last reader of the files that a compaction has replaced deletes them.
        .setAvoidUnnecessaryBlockingIO(true)
        // Spreads the writing of a large file, so that a sync of the commit log need not wait for
        // it.
        .setBytesPerSync(IO_STEP_BYTES)
        .setStrictBytesPerSync(true)
        .setWritableFileMaxBufferSize(IO_STEP_BYTES)
        .setCompactionReadaheadSize(IO_STEP_BYTES)
        .setSstFileManager(deletions)
        .setDbWriteBufferSize(0)
        .setAllowMmapReads(false)
        .setAllowMmapWrites(false)
        .setUseDirectReads(false)
        .setUseDirectIoForFlushAndCompaction(false)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setMaxLogFileSize(4 * MIB)
        .setKeepLogFileNum(5)
        // Each flush adds to the file, each start reads it, and each checkpoint copies it. RocksDB
        // still lets it grow to six times the size that it had when it was begun.
        .setMaxManifestFileSize(MIB)
        // No background thread for statistics, since they are read on demand.
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0);
  }

  /**
   * Returns the limit on open SST files. Each open file takes a file descriptor, and 5.5 KB of
   * native memory outside the block cache.
   */
  private int maxOpenFiles() {
    long descriptors =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : Long.MAX_VALUE;
    long fitting =
        Math.min(settings.blockCacheBytes() / CACHE_BYTES_PER_OPEN_FILE, descriptors / 2);
    return Math.clamp(fitting, MIN_OPEN_FILES, Integer.MAX_VALUE);
  }

  ColumnFamilyOptions family(ColumnFamily family) {
    return switch (family) {
      case CURRENT -> current();
      case VERSIONS -> ingested();
      case META -> meta();
    };
  }

  /** Compactions push files with many tombstones down until the tombstones are gone. */
  private ColumnFamilyOptions current() {
    ColumnFamilyOptions common = ingested();
    // RocksJava accepts a collector only in the options of a whole database.
    try (DBOptions database = fromProperties();
        var all = new Options(database, common);
        var deletions =
            TablePropertiesCollectorFactory.NewCompactOnDeletionCollectorFactory(
                DELETION_WINDOW_ROWS, DELETION_WINDOW_ROWS / 2, 0)) {
      all.setTablePropertiesCollectorFactory(List.of(deletions));
      return handles.own(new ColumnFamilyOptions(all));
    }
  }

  private ColumnFamilyOptions ingested() {
    ColumnFamilyOptions options = base(usualBlockBytes(ColumnFamily.VERSIONS));
    options
        .setWriteBufferSize(64 * KIB) // never written to
        .setLevel0FileNumCompactionTrigger(LEVEL_0_FILES)
        // A stall here would block writes of metadata as well. Admission is limited above this
        // layer, so these must be above what that admits.
        .setLevel0SlowdownWritesTrigger(10_000)
        .setLevel0StopWritesTrigger(20_000);
    options.setSoftPendingCompactionBytesLimit(0).setHardPendingCompactionBytesLimit(0);
    return options;
  }

  /** With little memory, larger blocks leave more of the cache to rows, and less to indexes. */
  private long usualBlockBytes(ColumnFamily family) {
    return hasLittleMemory() && family != ColumnFamily.META ? 6 * KIB : SstShape.USUAL_BLOCK_BYTES;
  }

  /** Returns the number of files at level 0 that triggers a compaction of an ingested table. */
  int level0Trigger(boolean isPostponed) {
    return isPostponed && !hasLittleMemory() ? POSTPONED_LEVEL_0_FILES : LEVEL_0_FILES;
  }

  private ColumnFamilyOptions meta() {
    ColumnFamilyOptions options = base(4 * KIB);
    options
        .setTableFormatConfig(table(4 * KIB).setBlockSizeDeviation(META_BLOCK_FREE_PERCENT))
        .setWriteBufferSize(settings.metaWriteBufferBytes())
        .setMaxWriteBufferNumber(2)
        .setLevel0FileNumCompactionTrigger(4)
        .setLevel0SlowdownWritesTrigger(20)
        .setLevel0StopWritesTrigger(36);
    return options;
  }

  /** Options of {@link RocksDbDirectory#UNUSED_FAMILY}, whose files stay as they are. */
  ColumnFamilyOptions unusedFamily() {
    return base(4 * KIB).setDisableAutoCompactions(true);
  }

  private ColumnFamilyOptions base(long blockBytes) {
    ColumnFamilyOptions options = handles.own(familyFromProperties());
    options
        .setTableFormatConfig(table(blockBytes))
        .setMemTableConfig(new SkipListMemTableConfig())
        .setDisableAutoCompactions(!autoCompactions)
        .setCompactionStyle(CompactionStyle.LEVEL)
        .setCompactionPriority(CompactionPriority.MinOverlappingRatio)
        .setLevelCompactionDynamicLevelBytes(true)
        .setTargetFileSizeBase(settings.sstTargetBytes())
        .setMaxBytesForLevelBase(BASE_LEVEL_FILES * settings.sstTargetBytes())
        .setMinWriteBufferNumberToMerge(1)
        .setInplaceUpdateSupport(false)
        .setForceConsistencyChecks(true)
        // Set for the last level too: a writer of SST files uses that option.
        .setCompressionType(CompressionType.LZ4_COMPRESSION)
        .setBottommostCompressionType(CompressionType.LZ4_COMPRESSION);
    return options;
  }

  /**
   * Creates the options of a column family, starting with the options that can be set only by name.
   */
  private static ColumnFamilyOptions familyFromProperties() {
    var properties = new Properties();
    // Evicts all blocks of a file that a compaction has replaced. Otherwise they stay, and even a
    // tiny store fills the whole block cache with blocks that no read can reach.
    properties.setProperty("uncache_aggressiveness", "10000");
    // Counts the index and the filter when a compaction decides where a file ends.
    properties.setProperty("target_file_size_is_upper_bound", "true");
    ColumnFamilyOptions options = ColumnFamilyOptions.getColumnFamilyOptionsFromProps(properties);
    Invariant.check(options != null, "RocksDB must accept the options that are set by name");
    return options;
  }

  private BlockBasedTableConfig table(long blockBytes) {
    return new BlockBasedTableConfig()
        .setFormatVersion(TABLE_FORMAT_VERSION)
        .setChecksumType(ChecksumType.kXXH3)
        .setBlockSize(blockBytes)
        .setBlockCache(cache)
        // Indexes count toward the memory of the cache.
        .setCacheIndexAndFilterBlocks(true)
        .setCacheIndexAndFilterBlocksWithHighPriority(true)
        .setPinL0FilterAndIndexBlocksInCache(true)
        .setPinTopLevelIndexAndFilter(true)
        // The filter and the index of a file are in parts, so that a read which misses them in the
        // cache loads one small block.
        .setFilterPolicy(filter)
        .setPartitionFilters(true)
        .setIndexType(IndexType.kTwoLevelIndexSearch)
        .setMetadataBlockSize(INDEX_PART_BYTES)
        // The size of a file then says how much memory its index can take. RocksDB goes by that
        // size when it pins an index at level 0, and when it merges files within level 0.
        .setEnableIndexCompression(false)
        .setIndexBlockRestartInterval(INDEX_RESTART_INTERVAL)
        .setDataBlockIndexType(DataBlockIndexType.kDataBlockBinarySearch);
  }

  /** Returns the format of a file with {@linkplain SstShape#hasLargeBlocks large blocks}. */
  BlockBasedTableConfig largeBlocks(long blockBytes) {
    return table(blockBytes).setMetadataBlockSize(blockBytes);
  }

  /**
   * Returns the options of a table that follow the shape, in RocksDB's syntax. With long keys, the
   * top levels of all open indexes could exceed the block cache, so they are not pinned.
   */
  String tableOptions(ColumnFamily family, SstShape shape) {
    return "{block_size=%s;metadata_block_size=%s;pin_top_level_index_and_filter=%s}"
        .formatted(
            Math.max(usualBlockBytes(family), shape.blockBytes()),
            Math.max(INDEX_PART_BYTES, shape.blockBytes()),
            !shape.hasLargeBlocks());
  }

  IngestExternalFileOptions ingestion() {
    return handles.own(
        new IngestExternalFileOptions()
            // Links files instead of copying them: they are written on the same file system.
            .setMoveFiles(true)
            .setSnapshotConsistency(true)
            .setAllowGlobalSeqNo(true)
            // Fails rather than stall all writers while a memtable is flushed.
            .setAllowBlockingFlush(false)
            .setIngestBehind(false));
  }

  WriteOptions write() {
    return handles.own(
        new WriteOptions()
            .setSync(true)
            .setDisableWAL(false)
            .setNoSlowdown(false)
            .setLowPri(false));
  }

  /**
   * Options for reading single keys and rows. All threads share the object, which must not be
   * changed.
   */
  ReadOptions pointRead() {
    return handles.own(read().setMaxSkippableInternalKeys(POINT_READ_MAX_SKIPPED));
  }

  /** Options of a cursor; the caller owns the object. */
  ReadOptions read() {
    return new ReadOptions().setVerifyChecksums(true).setTotalOrderSeek(true).setFillCache(true);
  }

  /**
   * Options for compacting a column family on demand. There is one object, so that close can cancel
   * the compaction.
   */
  CompactRangeOptions compaction() {
    return handles.own(
        new CompactRangeOptions()
            // Includes the last level; otherwise removed entries there would stay.
            .setBottommostLevelCompaction(BottommostLevelCompaction.kForceOptimized)
            .setExclusiveManualCompaction(false)
            .setAllowWriteStall(false)
            .setMaxSubcompactions(1));
  }
}
