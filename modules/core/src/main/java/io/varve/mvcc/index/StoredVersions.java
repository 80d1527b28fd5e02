package io.varve.mvcc.index;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.StorageIterator;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Tells whether the versions of index entries are still stored. The entries must come in the order
 * of their run, so that one seek rules out all entries before the next stored version. Used by one
 * thread; must be closed.
 */
public final class StoredVersions implements AutoCloseable {

  private final VersionTables tables;
  private final KeyRange range;

  private @Nullable StorageIterator rows;

  /** The row that the last seek has found, or null at the end. */
  private byte @Nullable [] found = {};

  private long seekNanos;

  public StoredVersions(VersionTables tables, KeyRange range) {
    this.tables = tables;
    this.range = range;
  }

  public boolean contains(Key key, long revision) {
    byte[] wanted = VersionedKeyCodec.encode(key, revision);
    if (found != null && Arrays.compareUnsigned(found, wanted) < 0) {
      if (rows == null) {
        rows = tables.iterateAll(range);
      }
      long began = System.nanoTime();
      rows.seek(wanted);
      seekNanos += System.nanoTime() - began;
      found = rows.valid() ? rows.key() : null;
    }
    return Arrays.equals(found, wanted);
  }

  /**
   * Returns the time of all seeks. Their number says little, since one seek may pass any number of
   * removed rows.
   */
  public long seekNanos() {
    return seekNanos;
  }

  @Override
  public void close() {
    if (rows != null) {
      rows.close();
    }
  }
}
