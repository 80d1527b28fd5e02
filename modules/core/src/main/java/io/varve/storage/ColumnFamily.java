package io.varve.storage;

/** The column families of a store. The names are on disk and never change. */
public enum ColumnFamily {
  /** All flushed versions of all keys. Only ingested, never written through a memtable. */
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
