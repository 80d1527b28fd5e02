package io.varve.bench.stores;

import io.varve.model.api.Durability;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/** The stores that can be compared. */
public enum ContenderKind {
  /** Varve, without its HTTP layer. */
  VARVE,
  /** RocksDB: with optimistic transactions, or plain where a workload has no transactions. */
  ROCKSDB;

  /** Opens a store for transactions in {@code directory}, and makes one where there is none. */
  public Contender open(Path directory, Durability durability) throws Exception {
    Files.createDirectories(directory);
    return switch (this) {
      case VARVE -> VarveContender.open(directory, durability);
      case ROCKSDB -> new RocksDbContender(directory, durability);
    };
  }

  /** Opens a store for large writes in {@code directory}, and makes one where there is none. */
  public BulkContender openForBulk(Path directory, Durability durability) throws Exception {
    Files.createDirectories(directory);
    return switch (this) {
      case VARVE -> new LibraryContender(directory, durability);
      case ROCKSDB -> new PlainRocksDbContender(directory, durability);
    };
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
