package io.varve.storage.rocksdb;

import io.varve.storage.ColumnFamily;
import io.varve.storage.StorageFile;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Cache;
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

/**
 * An open database with its column families and the options for writing their SST files. Its native
 * objects belong to the handles it was opened with.
 *
 * @param retired the handle of {@link RocksDbDirectory#UNUSED_FAMILY}, or null if there is none
 */
record RocksDbDatabase(
    RocksDB db,
    RocksDbHandles handles,
    Cache cache,
    SstSurvey survey,
    Map<ColumnFamily, ColumnFamilyHandle> families,
    Map<ColumnFamily, RocksDbIngest.Target> ingestTargets,
    @Nullable ColumnFamilyHandle retired) {
  private static final int LEVELS = 7;

  static RocksDbDatabase open(
      RocksDbDirectory directory,
      DBOptions dbOptions,
      RocksDbOptionsFactory options,
      RocksDbHandles handles,
      boolean readOnly)
      throws RocksDBException {
    Cache cache = options.blockCache();
    // The options for ingestions are created before the database, so that they are closed after it.
    EnvOptions fileSystem = handles.own(new EnvOptions(dbOptions));
    IngestExternalFileOptions ingestion = options.ingestion();
    List<ColumnFamilyDescriptor> descriptors = new ArrayList<>();
    Map<ColumnFamily, Options> fileOptions = new EnumMap<>(ColumnFamily.class);
    for (ColumnFamily family : ColumnFamily.values()) {
      ColumnFamilyOptions familyOptions = options.family(family, cache);
      descriptors.add(new ColumnFamilyDescriptor(diskName(family), familyOptions));
      fileOptions.put(family, handles.own(new Options(dbOptions, familyOptions)));
    }

    if (directory.hasUnusedFamily()) {
      byte[] name = RocksDbDirectory.UNUSED_FAMILY.getBytes(StandardCharsets.UTF_8);
      descriptors.add(new ColumnFamilyDescriptor(name, options.unusedFamily(cache)));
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
    Map<ColumnFamily, RocksDbIngest.Target> targets = new EnumMap<>(ColumnFamily.class);
    var survey = new SstSurvey(db, families, options.sstWriterBytes());
    int index = 0;
    for (ColumnFamily family : ColumnFamily.values()) {
      ColumnFamilyHandle handle = opened.get(index++);
      families.put(family, handle);
      Options files = Objects.requireNonNull(fileOptions.get(family));
      targets.put(
          family,
          new RocksDbIngest.Target(
              db,
              handle,
              new SstWriter.Format(
                  files,
                  fileSystem,
                  options.sstTargetBytes(),
                  survey,
                  bytes -> options.largeBlocks(cache, bytes)),
              ingestion));
    }
    ColumnFamilyHandle retired = index < opened.size() ? opened.get(index) : null;
    return new RocksDbDatabase(db, handles, cache, survey, families, targets, retired);
  }

  ColumnFamilyHandle family(ColumnFamily family) {
    return Objects.requireNonNull(families.get(family));
  }

  RocksDbIngest.Target ingestTarget(ColumnFamily family) {
    return Objects.requireNonNull(ingestTargets.get(family));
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
    Map<String, String> stats = stats(family);
    long level0 = levelBytes(stats, 0);
    long next = 0;
    for (int level = 1; level < LEVELS && next == 0; level++) {
      next = levelBytes(stats, level);
    }
    return level0 == 0 ? 0 : level0 + next;
  }

  long level0Files(ColumnFamily family) throws RocksDBException {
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

  private Map<String, String> stats(ColumnFamily family) throws RocksDBException {
    return db.getMapProperty(family(family), "rocksdb.cfstats");
  }

  private static byte[] diskName(ColumnFamily family) {
    return family.diskName().getBytes(StandardCharsets.UTF_8);
  }
}
