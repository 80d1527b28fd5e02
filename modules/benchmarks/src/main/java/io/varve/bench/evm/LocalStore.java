package io.varve.bench.evm;

import io.varve.model.StoreId;
import io.varve.mvcc.MvccListener;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.txn.StoreTransactionManager;
import io.varve.txn.TransactionSettings;
import java.nio.file.Path;
import java.time.InstantSource;

/** A store on RocksDB in this process, with the default settings: each commit is synced. */
record LocalStore(
    RocksDbStorageService engine, MvccStore versions, StoreTransactionManager transactions)
    implements AutoCloseable {

  static LocalStore open(Path directory) {
    var engine = RocksDbStorageService.open(RocksDbSettings.defaults(directory.resolve("db")));
    MvccStore versions =
        MvccStore.open(
            engine,
            MvccSettings.defaults(directory),
            InstantSource.system(),
            StoreId.of(1),
            MvccListener.NONE);
    return new LocalStore(
        engine,
        versions,
        StoreTransactionManager.start(versions, TransactionSettings.DEFAULTS, System::nanoTime));
  }

  /** Moves all versions into compacted files, and returns their size. */
  long compactedBytes() {
    versions.flush();
    versions.compact();
    return engine.stats().liveSstBytes();
  }

  @Override
  public void close() {
    transactions.close();
  }
}
