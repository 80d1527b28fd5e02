package io.varve.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.storage.ColumnFamily;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts RocksDB's compactions while it runs: how many files at level 0 start a compaction, how
 * many bytes one compaction may rewrite, the {@link SstShape} of its files, and how fast replaced
 * files are deleted. Thread-safe.
 */
final class CompactionTuner {
  private static final Logger log = LoggerFactory.getLogger(CompactionTuner.class);

  /** A scan passes fewer tombstones than this in well under a millisecond. */
  private static final int MIN_DELETIONS = 2_000;

  /** The bytes that an early compaction may rewrite for each tombstone. */
  private static final int BYTES_PER_DELETION = 4_096;

  /** One compaction may take the free space of the disk divided by this number. */
  private static final int SHARE_OF_FREE_SPACE = 4;

  /** RocksDB's default for the size of one compaction, in files of the target size. */
  private static final int MAX_COMPACTION_FILES = 25;

  /** The bound also cuts the files that a compaction writes, which must not become tiny. */
  private static final int MIN_COMPACTION_FILES = 2;

  /** Files are mostly index if the largest that fits is at most this many times the memory. */
  private static final int DENSE_FILE_RATIO = 2;

  private final RocksDbDatabase database;
  private final RocksDbDirectory directory;
  private final boolean mayPaceDeletions;
  private final RocksDbOptionsFactory options;

  @GuardedBy("this")
  private final Map<ColumnFamily, Map<String, String>> applied = new EnumMap<>(ColumnFamily.class);

  @GuardedBy("this")
  private boolean isPostponed;

  @GuardedBy("this")
  private boolean compacts;

  CompactionTuner(RocksDbDatabase database, RocksDbDirectory directory) {
    this.directory = directory;
    this.mayPaceDeletions = directory.countsLinks();
    this.database = database;
    this.options = database.options();
  }

  /**
   * Fits the options to the files that the store has. A database with files must be opened without
   * automatic compactions, because RocksDB would start a compaction before it has these options.
   */
  void start(boolean autoCompactions) throws RocksDBException {
    database.survey().start(this::update);
    synchronized (this) {
      compacts = autoCompactions;
      update();
    }
  }

  synchronized void postpone(boolean postpone) throws RocksDBException {
    isPostponed = postpone;
    update();
  }

  /**
   * Adapts the options to the files and the disk. RocksDB does not look for tombstones in ingested
   * files.
   */
  synchronized void update() throws RocksDBException {
    int files = options.level0Trigger(isPostponed);
    long deletions = database.level0Deletions(ColumnFamily.CURRENT);
    boolean slowsScans =
        deletions >= MIN_DELETIONS
            && deletions * BYTES_PER_DELETION
                >= database.level0CompactionBytes(ColumnFamily.CURRENT);
    long maxBytes = maxCompactionBytes(directory.freeBytes(), options.sstTargetBytes());
    // A disk that is short of space needs that of replaced files at once.
    options.paceDeletions(
        mayPaceDeletions && maxBytes == MAX_COMPACTION_FILES * options.sstTargetBytes());
    set(ColumnFamily.CURRENT, slowsScans ? 1 : files, maxBytes);
    set(ColumnFamily.VERSIONS, files, maxBytes);
    set(ColumnFamily.META, options.level0Trigger(false), maxBytes);
  }

  /**
   * Returns the bound on one compaction. A compaction frees its input only when it is done, and
   * RocksDB's default is larger than the reserve of the disk. The bound moves in powers of two,
   * because each change writes a file.
   */
  static long maxCompactionBytes(long freeBytes, long sstTargetBytes) {
    long files = Long.highestOneBit(freeBytes / SHARE_OF_FREE_SPACE / sstTargetBytes);
    return Math.clamp(files, MIN_COMPACTION_FILES, MAX_COMPACTION_FILES) * sstTargetBytes;
  }

  /** Returns the options of a column family by RocksDB's names. */
  private Map<String, String> named(
      ColumnFamily family, SstShape shape, int level0Files, long maxBytes, boolean compacts) {
    long fileBytes = Math.min(options.sstTargetBytes(), shape.maxFileBytes());
    // A compaction within level 0 writes a single file, so only this bound limits its index.
    boolean isDense = shape.maxFileBytes() <= DENSE_FILE_RATIO * database.survey().memoryBytes();
    long compactionBytes =
        isDense ? Math.min(maxBytes, MIN_COMPACTION_FILES * shape.maxFileBytes()) : maxBytes;
    return Map.of(
        "disable_auto_compactions", String.valueOf(!compacts),
        "level0_file_num_compaction_trigger", String.valueOf(level0Files),
        "max_compaction_bytes", String.valueOf(compactionBytes),
        "target_file_size_base", String.valueOf(fileBytes),
        "max_bytes_for_level_base",
            String.valueOf(RocksDbOptionsFactory.BASE_LEVEL_FILES * fileBytes),
        "block_based_table_factory", options.tableOptions(family, shape));
  }

  @GuardedBy("this")
  private void set(ColumnFamily family, int level0Files, long maxBytes) {
    Map<String, String> wanted =
        named(family, database.survey().shape(), level0Files, maxBytes, compacts);
    Map<String, String> before = applied.put(family, wanted);
    if (before == null) {
      long initialBytes = MAX_COMPACTION_FILES * options.sstTargetBytes();
      before =
          named(
              family,
              SstShape.USUAL,
              options.level0Trigger(false),
              initialBytes,
              options.hasAutoCompactions());
    }
    Map<String, String> changes = new HashMap<>(wanted);
    changes.entrySet().removeAll(before.entrySet());
    if (changes.isEmpty()) {
      return;
    }
    try {
      database.db().setOptions(database.family(family), toOptions(changes));
    } catch (RocksDBException e) {
      // As on a full disk. The option is in force by then, and Varve never reads that file.
      log.warn("RocksDB could not write its OPTIONS file: {}. Check the disk.", e.getMessage());
    }
  }

  /**
   * RocksDB can change the options of its tables at run time, but RocksJava's builder lacks them.
   */
  private static MutableColumnFamilyOptions toOptions(Map<String, String> named) {
    try {
      var constructor =
          MutableColumnFamilyOptions.class.getDeclaredConstructor(String[].class, String[].class);
      constructor.setAccessible(true);
      return constructor.newInstance(
          named.keySet().toArray(String[]::new), named.values().toArray(String[]::new));
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Varve does not work with this version of rocksdbjni.", e);
    }
  }
}
