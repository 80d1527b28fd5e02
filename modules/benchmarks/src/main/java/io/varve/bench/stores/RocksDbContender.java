package io.varve.bench.stores;

import io.varve.model.api.Durability;
import java.nio.file.Path;
import org.rocksdb.OptimisticTransactionDB;
import org.rocksdb.OptimisticTransactionOptions;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Status;
import org.rocksdb.Transaction;
import org.rocksdb.WriteOptions;

/**
 * RocksDB's {@code OptimisticTransactionDB}. Each transaction has a snapshot, and starts over if
 * its commit finds that the key has changed.
 */
final class RocksDbContender implements Contender {
  private final RocksDbContenderOptions options;
  private final ReadOptions read;
  private final OptimisticTransactionOptions transaction;
  private final OptimisticTransactionDB db;

  RocksDbContender(Path directory, Durability durability) throws RocksDBException {
    this.options = new RocksDbContenderOptions(durability);
    this.read = new ReadOptions();
    this.transaction = new OptimisticTransactionOptions().setSetSnapshot(true);
    // The filter pays for reads by key, and would only slow down a store that is being loaded.
    options.database().setMemtablePrefixBloomSizeRatio(0.02).setMemtableWholeKeyFiltering(true);
    this.db = OptimisticTransactionDB.open(options.database(), directory.toString());
    options.startSyncs(db);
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
  public void load(int keys) throws RocksDBException {
    try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true)) {
      PlainRocksDbContender.load(db, unlogged, keys, Dataset::key, Dataset::counter);
    }
    db.compactRange(); // flushes first
  }

  @Override
  public long sum() throws RocksDBException {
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
  public void close() {
    options.stopSyncs();
    db.close();
    transaction.close();
    read.close();
    options.close();
  }
}
