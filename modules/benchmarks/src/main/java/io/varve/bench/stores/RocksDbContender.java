package io.varve.bench.stores;

import io.varve.model.api.Durability;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.IntFunction;
import org.rocksdb.FlushOptions;
import org.rocksdb.OptimisticTransactionDB;
import org.rocksdb.OptimisticTransactionOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.rocksdb.Transaction;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * RocksDB's {@code OptimisticTransactionDB}. Each transaction has a snapshot, and starts over if
 * its commit finds that the key has changed. A load is a plain loop of {@code WriteBatch}.
 */
final class RocksDbContender implements Contender {
  private static final long POLL_MS = 20;

  private final RocksDbContenderOptions options;
  private final ReadOptions read;
  private final OptimisticTransactionOptions transaction;
  private final OptimisticTransactionDB db;

  RocksDbContender(Path directory, Durability durability) throws RocksDBException {
    this.options = new RocksDbContenderOptions(durability);
    this.read = new ReadOptions();
    this.transaction = new OptimisticTransactionOptions().setSetSnapshot(true);
    this.db = OptimisticTransactionDB.open(options.database(), directory.toString());
  }

  @Override
  public int increment(int number) throws RocksDBException {
    byte[] key = Dataset.key(number);
    for (int attempt = 0; ; attempt++) {
      try (Transaction txn = db.beginTransaction(options.write(), transaction)) {
        byte[] value = txn.getForUpdate(read, key, true);
        txn.put(key, Dataset.incremented(value));
        txn.commit();
        return attempt;
      } catch (RocksDBException e) {
        requireConflict(e);
      }
    }
  }

  /** Throws {@code e} on unless it says that another transaction was faster. */
  private static void requireConflict(RocksDBException e) throws RocksDBException {
    Status status = e.getStatus();
    Status.Code code = status == null ? Status.Code.Undefined : status.getCode();
    switch (code) {
      case Busy, TryAgain, TimedOut, Aborted -> {}
      default -> throw e;
    }
  }

  @Override
  public void load(int from, int to) throws RocksDBException {
    try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true)) {
      write(unlogged, from, to, Dataset::key, Dataset::counter);
    }
    flush();
    db.compactRange();
  }

  @Override
  public void bulk(int entries, IntFunction<byte[]> keys) throws RocksDBException {
    write(options.write(), 0, entries, keys, Dataset::bulkValue);
  }

  /** The plain loop: puts in a batch, the batch in the store. */
  private void write(
      WriteOptions how, int from, int to, IntFunction<byte[]> keys, IntFunction<byte[]> values)
      throws RocksDBException {
    int i = from;
    while (i < to) {
      try (WriteBatch batch = new WriteBatch()) {
        int end = Math.min(to, i + BATCH_ENTRIES);
        for (; i < end; i++) {
          batch.put(keys.apply(i), values.apply(i));
        }
        db.write(how, batch);
      }
    }
  }

  @Override
  public long sum(int keys) throws RocksDBException {
    long sum = 0;
    try (RocksIterator cursor = db.newIterator(read)) {
      for (cursor.seekToFirst(); cursor.isValid(); cursor.next()) {
        sum += Dataset.count(cursor.value());
      }
      cursor.status();
    }
    return sum;
  }

  @Override
  public void flush() throws RocksDBException {
    try (FlushOptions wait = new FlushOptions().setWaitForFlush(true)) {
      db.flush(wait);
    }
  }

  @Override
  public void settle() throws RocksDBException, InterruptedException {
    while (isSet("rocksdb.mem-table-flush-pending")
        || isSet("rocksdb.num-running-flushes")
        || isSet("rocksdb.compaction-pending")
        || isSet("rocksdb.num-running-compactions")) {
      Thread.sleep(POLL_MS);
    }
  }

  private boolean isSet(String property) throws RocksDBException {
    return db.getLongProperty(property) != 0;
  }

  @Override
  public Map<String, String> settings() {
    Map<String, String> settings = options.describe();
    settings.put("transactions", "OptimisticTransactionDB, getForUpdate with a snapshot");
    return settings;
  }

  @Override
  public void close() {
    db.close();
    transaction.close();
    read.close();
    options.close();
  }
}
