package io.varve.bench.stores;

import io.varve.model.api.Durability;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;
import org.rocksdb.FlushOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** RocksDB without transactions. Each commit is one {@code WriteBatch}. */
final class PlainRocksDbContender implements BulkContender {
  private static final int BATCH_ENTRIES = 12_500;

  /** The bits of a sort key that hold the position of its entry in the batch. */
  private static final long POSITION = (1 << 24) - 1;

  private final RocksDbContenderOptions options;
  private final RocksDB db;

  PlainRocksDbContender(Path directory, Durability durability) throws RocksDBException {
    this.options = new RocksDbContenderOptions(durability);
    this.db = RocksDB.open(options.database(), directory.toString());
    options.startSyncs(db);
  }

  @Override
  public void load(int entries, IntFunction<byte[]> keys, IntFunction<byte[]> values)
      throws RocksDBException {
    load(db, options.write(), entries, keys, values);
  }

  static void load(
      RocksDB db,
      WriteOptions how,
      int entries,
      IntFunction<byte[]> keys,
      IntFunction<byte[]> values)
      throws RocksDBException {
    for (int done = 0; done < entries; ) {
      int from = done;
      int size = Math.min(BATCH_ENTRIES, entries - from);
      write(db, how, size, i -> keys.apply(from + i), i -> values.apply(from + i));
      done += size;
    }
  }

  @Override
  public void commit(int entries, IntFunction<byte[]> keys, IntFunction<byte[]> values)
      throws RocksDBException {
    write(db, options.write(), entries, keys, values);
  }

  /** Sorts the batch by the first bytes of its keys, because the memtable then takes it faster. */
  private static void write(
      RocksDB db,
      WriteOptions how,
      int entries,
      IntFunction<byte[]> keys,
      IntFunction<byte[]> values)
      throws RocksDBException {
    long[] order = new long[entries];
    for (int i = 0; i < entries; i++) {
      order[i] = ((ByteBuffer.wrap(keys.apply(i)).getLong() ^ Long.MIN_VALUE) & ~POSITION) | i;
    }
    Arrays.sort(order);
    try (WriteBatch batch = new WriteBatch()) {
      for (long entry : order) {
        int i = (int) (entry & POSITION);
        batch.put(keys.apply(i), values.apply(i));
      }
      db.write(how, batch);
    }
  }

  @Override
  public byte @Nullable [] get(byte[] key) throws RocksDBException {
    return db.get(key);
  }

  @Override
  public void flush() throws RocksDBException {
    try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
      db.flush(wait);
    }
  }

  @Override
  public void settle() throws RocksDBException, InterruptedException {
    while (db.getLongProperty("rocksdb.compaction-pending") != 0
        || db.getLongProperty("rocksdb.num-running-compactions") != 0) {
      Thread.sleep(POLL_MS);
    }
  }

  @Override
  public void close() {
    options.stopSyncs();
    db.close();
    options.close();
  }
}
