package io.varve.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.storage.ColumnFamily;
import java.util.EnumMap;
import java.util.Map;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sets how many files at level 0 start a compaction of the ingested tables. Thread-safe. */
final class Level0Triggers {
  private static final Logger log = LoggerFactory.getLogger(Level0Triggers.class);

  /** A scan passes fewer tombstones than this in well under a millisecond. */
  private static final int MIN_DELETIONS = 2_000;

  /** The bytes that an early compaction may rewrite for each tombstone. */
  private static final int BYTES_PER_DELETION = 4_096;

  private final RocksDbDatabase database;
  private final RocksDbOptionsFactory options;

  @GuardedBy("this")
  private final Map<ColumnFamily, Integer> triggers = new EnumMap<>(ColumnFamily.class);

  @GuardedBy("this")
  private boolean isPostponed;

  Level0Triggers(RocksDbDatabase database, RocksDbOptionsFactory options) {
    this.database = database;
    this.options = options;
  }

  synchronized void postpone(boolean postpone) throws RocksDBException {
    isPostponed = postpone;
    update();
  }

  /** Adapts the triggers to the files. RocksDB does not look for tombstones in ingested files. */
  synchronized void update() throws RocksDBException {
    int files = options.level0Trigger(isPostponed);
    long deletions = database.level0Deletions(ColumnFamily.CURRENT);
    boolean slowsScans =
        deletions >= MIN_DELETIONS
            && deletions * BYTES_PER_DELETION
                >= database.level0CompactionBytes(ColumnFamily.CURRENT);
    set(ColumnFamily.CURRENT, slowsScans ? 1 : files);
    set(ColumnFamily.VERSIONS, files);
  }

  @GuardedBy("this")
  private void set(ColumnFamily family, int files) {
    if (triggers.getOrDefault(family, options.level0Trigger(false)) == files) {
      return;
    }
    triggers.put(family, files);
    try {
      database
          .db()
          .setOptions(
              database.family(family),
              MutableColumnFamilyOptions.builder()
                  .setLevel0FileNumCompactionTrigger(files)
                  .build());
    } catch (RocksDBException e) {
      // As on a full disk. The option is in force by then, and Varve never reads that file.
      log.warn("RocksDB could not write its OPTIONS file: {}. Check the disk.", e.getMessage());
    }
  }
}
