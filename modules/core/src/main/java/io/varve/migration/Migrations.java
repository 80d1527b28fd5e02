package io.varve.migration;

import io.varve.model.api.StoreException;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.mvcc.schema.StoreMeta;
import io.varve.storage.ColumnFamily;
import io.varve.storage.rocksdb.RocksDbStorageService;
import java.time.InstantSource;

/** The migrations that run before a store is opened. */
public final class Migrations {

  private Migrations() {}

  /**
   * Migrates the store in {@code storage}, which is open for writing, and returns {@code storage}.
   * Closes {@code storage} on failure.
   */
  public static RocksDbStorageService run(
      RocksDbStorageService storage, MvccSettings settings, InstantSource clock) {
    try {
      new LogFamilyMigration(storage).run(settings, clock);
      var meta = new StoreMeta(storage);
      if (meta.storeId() != null) {
        StoreFormat.require(storage.get(ColumnFamily.META, StoreFormat.key()));
        new StoreFormat(meta).raiseTo(StoreFormat.lowest(settings.logs().replication() != null));
      }
      return storage;
    } catch (RuntimeException | Error e) {
      storage.close();
      throw e;
    }
  }

  /**
   * Closes {@code storage} and throws {@code refusal} if the store has commits that can be read
   * only after {@link #run}.
   */
  public static void requireReadable(RocksDbStorageService storage, StoreException refusal) {
    try {
      if (new LogFamilyMigration(storage).hasUnflushedCommits()) {
        throw refusal;
      }
    } catch (RuntimeException | Error e) {
      storage.close();
      throw e;
    }
  }
}
