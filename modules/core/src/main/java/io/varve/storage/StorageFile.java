package io.varve.storage;

import org.jspecify.annotations.Nullable;

/**
 * A file of a storage engine.
 *
 * @param name its name in the directory of the engine
 * @param bytes how many bytes the engine has written to it
 * @param rows the rows of an SST file; null for the manifest, and for a file that is never read
 */
public record StorageFile(String name, long bytes, @Nullable Rows rows) {

  /** A range of rows, with both bounds included. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Rows(ColumnFamily family, byte[] first, byte[] last) {}
}
