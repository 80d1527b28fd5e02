package io.varve.storage.rocksdb;

import io.varve.model.status.EngineTickers;
import io.varve.model.status.EngineTickers.Lookups;
import io.varve.model.status.StorageStats;
import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageFile;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.EnvOptions;
import org.rocksdb.IngestExternalFileOptions;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;
import org.rocksdb.SstFileWriter;
import org.rocksdb.TickerType;

/**
 * An open database with its column families and the options for writing their SST files. Its native
 * objects belong to the handles it was opened with.
 *
 * @param retired the handle of {@link RocksDbDirectory#UNUSED_FAMILY}, or null if there is none
 */
record RocksDbDatabase(
    RocksDB db,
    RocksDbOptionsFactory options,
    SstSurvey survey,
    Map<ColumnFamily, ColumnFamilyHandle> families,
    Map<ColumnFamily, Options> fileOptions,
    EnvOptions fileSystem,
    IngestExternalFileOptions ingestion,
    @Nullable ColumnFamilyHandle retired) {
  private static final int LEVELS = 7;

  static RocksDbDatabase open(
      RocksDbDirectory directory,
      DBOptions dbOptions,
      RocksDbOptionsFactory options,
      RocksDbHandles handles,
      boolean readOnly)
      throws RocksDBException {
    // The options for ingestions are created before the database, so that they are closed after it.
    EnvOptions fileSystem = handles.own(new EnvOptions(dbOptions));
    IngestExternalFileOptions ingestion = options.ingestion();
    List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
    Map<ColumnFamily, Options> fileOptions = new EnumMap<>(ColumnFamily.class);
    for (ColumnFamily family : ColumnFamily.values()) {
      ColumnFamilyOptions familyOptions = options.family(family);
      descriptors.add(new ColumnFamilyDescriptor(diskName(family), familyOptions));
      fileOptions.put(family, handles.own(new Options(dbOptions, familyOptions)));
    }

    if (directory.hasUnusedFamily()) {
      byte[] name = RocksDbDirectory.UNUSED_FAMILY.getBytes(StandardCharsets.UTF_8);
      descriptors.add(new ColumnFamilyDescriptor(name, options.unusedFamily()));
    }

    String path = directory.path().toString();
    List<ColumnFamilyHandle> opened = new ArrayList<>();
    RocksDB db =
        handles.own(
            readOnly
                ? RocksDB.openReadOnly(dbOptions, path, descriptors, opened)
                : RocksDB.open(dbOptions, path, descriptors, opened));
    opened.forEach(handles::own);

    Map<ColumnFamily, ColumnFamilyHandle> families = new EnumMap<>(ColumnFamily.class);
    Iterator<ColumnFamilyHandle> next = opened.iterator();
    for (ColumnFamily family : ColumnFamily.values()) {
      families.put(family, next.next());
    }
    var survey = new SstSurvey(db, families, options.sstWriterBytes());
    ColumnFamilyHandle retired = next.hasNext() ? next.next() : null;
    return new RocksDbDatabase(
        db, options, survey, families, fileOptions, fileSystem, ingestion, retired);
  }

  ColumnFamilyHandle family(ColumnFamily family) {
    return Objects.requireNonNull(families.get(family));
  }

  /** Returns a writer of SST files for a column family; the caller owns it. */
  SstFileWriter newWriter(ColumnFamily family, SstShape shape) {
    Options usual = Objects.requireNonNull(fileOptions.get(family));
    if (!shape.hasLargeBlocks()) {
      return new SstFileWriter(fileSystem, usual);
    }
    try (var large = new Options(usual)) { // the writer copies them
      large.setTableFormatConfig(options.largeBlocks(shape.blockBytes()));
      return new SstFileWriter(fileSystem, large);
    }
  }

  /** Implements {@link io.varve.storage.StorageService#files}. */
  List<StorageFile> files() throws RocksDBException {
    List<StorageFile> files = new ArrayList<>();
    RocksDB.LiveFiles live = db.getLiveFiles(false);
    live.files.stream()
        .filter(path -> path.startsWith("/MANIFEST-"))
        .forEach(
            path -> files.add(new StorageFile(path.substring(1), live.manifestFileSize, null)));
    db.getLiveFilesMetaData().stream()
        .map(file -> new StorageFile(file.fileName().substring(1), file.size(), rows(file)))
        .sorted(
            Comparator.comparingInt((StorageFile file) -> file.name().length())
                .thenComparing(StorageFile::name))
        .forEach(files::add);
    return files;
  }

  private static StorageFile.@Nullable Rows rows(LiveFileMetaData file) {
    for (ColumnFamily family : ColumnFamily.values()) {
      if (Arrays.equals(file.columnFamilyName(), diskName(family))) {
        return new StorageFile.Rows(family, file.smallestKey(), file.largestKey());
      }
    }
    return null;
  }

  /**
   * Bytes that a compaction of all of level 0 of a column family writes before it frees any space.
   * The files of level 0 overlap, so the compaction rewrites all of them together with the next
   * level.
   */
  long level0CompactionBytes(ColumnFamily family) throws RocksDBException {
    Map<String, String> stats = db.getMapProperty(family(family), "rocksdb.cfstats");
    long level0 = levelBytes(stats, 0);
    long next = 0;
    for (int level = 1; level < LEVELS && next == 0; level++) {
      next = levelBytes(stats, level);
    }
    return level0 == 0 ? 0 : level0 + next;
  }

  private long level0Files(ColumnFamily family) throws RocksDBException {
    return Long.parseLong(db.getProperty(family(family), "rocksdb.num-files-at-level0"));
  }

  /** The number of RocksDB's own tombstones at level 0. */
  long level0Deletions(ColumnFamily family) {
    return db.getColumnFamilyMetaData(family(family)).levels().getFirst().files().stream()
        .mapToLong(SstFileMetaData::numDeletions)
        .sum();
  }

  /** Reads the size of a level from the statistics, which omit empty levels. */
  private static long levelBytes(Map<String, String> stats, int level) {
    return (long)
        Double.parseDouble(stats.getOrDefault("compaction.L" + level + ".SizeBytes", "0"));
  }

  StorageStats stats(long freeBytes) throws RocksDBException {
    ColumnFamilyHandle current = family(ColumnFamily.CURRENT);
    ColumnFamilyHandle versions = family(ColumnFamily.VERSIONS);
    return new StorageStats(
        db.getLongProperty(current, "rocksdb.estimate-num-keys")
            + db.getLongProperty(versions, "rocksdb.estimate-num-keys"),
        db.getAggregatedLongProperty("rocksdb.live-sst-files-size"),
        db.getAggregatedLongProperty("rocksdb.total-sst-files-size"),
        freeBytes,
        db.getLongProperty("rocksdb.background-errors"),
        new StorageStats.Compactions(
            Math.max(level0Files(ColumnFamily.CURRENT), level0Files(ColumnFamily.VERSIONS)),
            level0CompactionBytes(ColumnFamily.CURRENT)
                + level0CompactionBytes(ColumnFamily.VERSIONS),
            db.getAggregatedLongProperty("rocksdb.estimate-pending-compaction-bytes"),
            db.getLongProperty("rocksdb.num-running-compactions")),
        new StorageStats.Memory(
            db.getAggregatedLongProperty("rocksdb.size-all-mem-tables"),
            options.blockCache().getUsage(),
            options.blockCache().getPinnedUsage(),
            options.blockCacheBytes(),
            db.getAggregatedLongProperty("rocksdb.estimate-table-readers-mem"),
            Math.max(
                db.getLongProperty(current, "rocksdb.num-live-versions"),
                db.getLongProperty(versions, "rocksdb.num-live-versions")),
            NativeLeakDetector.open()),
        new EngineTickers(
            count(TickerType.STALL_MICROS),
            lookups(TickerType.BLOCK_CACHE_DATA_HIT, TickerType.BLOCK_CACHE_DATA_MISS),
            lookups(TickerType.BLOCK_CACHE_INDEX_HIT, TickerType.BLOCK_CACHE_INDEX_MISS),
            lookups(TickerType.BLOCK_CACHE_FILTER_HIT, TickerType.BLOCK_CACHE_FILTER_MISS),
            count(TickerType.COMPACT_READ_BYTES),
            count(TickerType.COMPACT_WRITE_BYTES)));
  }

  private Lookups lookups(TickerType hits, TickerType misses) {
    return new Lookups(count(hits), count(misses));
  }

  /** Returns a count since the database was opened; counts are never reset. */
  private long count(TickerType ticker) {
    return options.statistics().getTickerCount(ticker);
  }

  private static byte[] diskName(ColumnFamily family) {
    return family.diskName().getBytes(StandardCharsets.UTF_8);
  }
}
