package io.varve.storage.rocksdb;

import static io.varve.storage.rocksdb.RocksDbTestStore.bytes;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.DBOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Writes RocksDB directories as other versions of Varve leave them. */
public final class ForeignStores {
  private ForeignStores() {}

  /**
   * Creates a store of {@code format}, or gives a closed one that format. Formats 1 and 2 have the
   * column family {@code log}; a later format gets one that this version does not know. The rows
   * are only in the write-ahead log, as after a crash.
   */
  public static void write(Path database, int format) {
    change(
        database,
        format <= 2 ? "log" : "future",
        (db, meta) -> {
          db.put(meta, bytes("format"), ByteBuffer.allocate(Integer.BYTES).putInt(format).array());
          db.put(meta, bytes("store-id"), bytes("00000000000000ab"));
        });
  }

  /** Adds a column family with one row to a closed store. */
  public static void addFamily(Path database, String name) {
    change(database, name, (_, _) -> {});
  }

  private static void change(Path database, String extraFamily, Change change) {
    RocksDbLibrary.load();
    new RocksDbDirectory(database).create();
    List<ColumnFamilyHandle> opened = new ArrayList<>();
    try (var familyOptions = new ColumnFamilyOptions();
        var options = new DBOptions()) {
      List<ColumnFamilyDescriptor> families =
          Stream.of("default", "meta", "versions", extraFamily)
              .map(name -> new ColumnFamilyDescriptor(bytes(name), familyOptions))
              .toList();
      options.setCreateIfMissing(true).setCreateMissingColumnFamilies(true);
      try (RocksDB db = RocksDB.open(options, database.toString(), families, opened)) {
        db.put(opened.getLast(), RocksDbTestStore.key(1), RocksDbTestStore.value(1));
        change.apply(db, opened.get(1));
        opened.forEach(ColumnFamilyHandle::close);
      }
    } catch (RocksDBException e) {
      throw new AssertionError(e);
    }
  }

  private interface Change {
    void apply(RocksDB db, ColumnFamilyHandle meta) throws RocksDBException;
  }
}
