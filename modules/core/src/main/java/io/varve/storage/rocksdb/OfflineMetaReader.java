package io.varve.storage.rocksdb;

import io.varve.model.api.StoreException;
import io.varve.storage.ColumnFamily;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads the metadata of a closed database without changing any file. Thread-safe. */
public final class OfflineMetaReader {
  /** RocksDB always opens {@link ColumnFamily#CURRENT} too, which may be large or damaged. */
  private static final int MAX_OPEN_FILES = 20;

  private OfflineMetaReader() {}

  /**
   * Returns the value of {@code key} in {@link ColumnFamily#META}. It does not matter which other
   * column families exist, or how large they are.
   *
   * @return null if there is no such row, no database, or one that cannot be read; opening the
   *     database repairs an unfinished database and explains any other failure
   */
  public static byte @Nullable [] find(Path directory, byte[] key) {
    try {
      new RocksDbDirectory(directory).requireStore(); // RocksDB must not read unchecked files
    } catch (StoreException _) {
      return null;
    }
    RocksDbLibrary.load();
    byte[] meta = ColumnFamily.META.diskName().getBytes(StandardCharsets.UTF_8);
    List<ColumnFamilyHandle> opened = new ArrayList<>();
    try (DBOptions options = RocksDbOptionsFactory.fromProperties();
        var familyOptions = new ColumnFamilyOptions();
        RocksDB db =
            RocksDB.openReadOnly(
                options
                    .setMaxFileOpeningThreads(1)
                    .setMaxOpenFiles(MAX_OPEN_FILES)
                    .setParanoidChecks(false),
                directory.toString(),
                List.of(
                    new ColumnFamilyDescriptor(RocksDB.DEFAULT_COLUMN_FAMILY, familyOptions),
                    new ColumnFamilyDescriptor(meta, familyOptions)),
                opened);
        ColumnFamilyHandle _ = opened.getFirst();
        ColumnFamilyHandle family = opened.getLast()) {
      return db.get(family, key);
    } catch (RocksDBException _) {
      return null;
    }
  }
}
