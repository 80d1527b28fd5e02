package io.varve.storage;

/** The column families of a store. The names are on disk and never change. */
public enum ColumnFamily {
  /**
   * The newest flushed version of each live key. Only ingested. This is the column family that
   * every RocksDB database has, so older stores have it too, without rows.
   */
  CURRENT("default"),
  /** The history: superseded versions, tombstones and large values. Only ingested. */
  VERSIONS("versions"),
  /**
   * All other data, such as the format version, the store id, the time index, idempotency records
   * and holds.
   */
  META("meta");

  private final String diskName;

  ColumnFamily(String diskName) {
    this.diskName = diskName;
  }

  public String diskName() {
    return diskName;
  }
}
