package io.varve.storage.rocksdb;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.storage.ColumnFamily;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives the {@link SstShape} of a store from its files, and from the files that are about to be
 * ingested. Nothing is stored, so the usual shape returns once the long keys are gone. Thread-safe.
 */
final class SstSurvey {
  private static final Logger log = LoggerFactory.getLogger(SstSurvey.class);

  private final RocksDB db;
  private final Map<ColumnFamily, ColumnFamilyHandle> families;
  private final long memoryBytes;

  @GuardedBy("this")
  private final Map<ColumnFamily, List<SstProfile>> stored = new EnumMap<>(ColumnFamily.class);

  @GuardedBy("this")
  private final Map<Path, SstProfile> staged = new HashMap<>();

  /** The memory that the files since the last survey took to write. */
  @GuardedBy("this")
  private long unsurveyedBytes;

  @GuardedBy("this")
  private SstWriter.NativeStep onChange = () -> {};

  /** Written under the lock of this object. The listener reads it under a lock of its own. */
  private volatile SstShape shape = SstShape.USUAL;

  SstSurvey(RocksDB db, Map<ColumnFamily, ColumnFamilyHandle> families, long memoryBytes) {
    this.db = db;
    this.families = families;
    this.memoryBytes = memoryBytes;
  }

  /** Runs the first survey. Whenever a later survey changes the shape, it calls the listener. */
  synchronized void start(SstWriter.NativeStep listener) throws RocksDBException {
    run();
    onChange = listener;
  }

  SstShape shape() {
    return shape;
  }

  /** The memory that a compaction may take to write one file. */
  long memoryBytes() {
    return memoryBytes;
  }

  /**
   * Adds a file that took {@code writerBytes} of memory to write. A survey reads a block of each
   * file, so it runs only when the new files could have changed its result.
   */
  synchronized void addStaged(Path file, SstProfile profile, long writerBytes)
      throws RocksDBException {
    staged.put(file, profile);
    unsurveyedBytes += writerBytes;
    if (unsurveyedBytes >= memoryBytes / 2) {
      run();
    }
  }

  /** Forgets files that were ingested or abandoned. */
  synchronized void removeStaged(Collection<Path> files) {
    files.forEach(staged::remove);
  }

  private synchronized void run() throws RocksDBException {
    unsurveyedBytes = 0;
    families.forEach(this::read);
    List<SstProfile> files = new ArrayList<>(staged.values());
    stored.values().forEach(files::addAll);
    SstShape fitting = SstShape.fitting(files, memoryBytes);
    if (!fitting.equals(shape)) {
      shape = fitting;
      onChange.run();
    }
  }

  private synchronized void read(ColumnFamily family, ColumnFamilyHandle handle) {
    try {
      stored.put(
          family,
          db.getPropertiesOfAllTables(handle).values().stream().map(SstProfile::of).toList());
    } catch (RocksDBException e) {
      // A damaged file must not stop a flush. Reads and the scrub report the damage.
      log.debug("Cannot read the properties of an SST file: {}", e.getMessage());
    }
  }
}
