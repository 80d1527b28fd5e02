package io.varve.migration;

import io.varve.model.StoreErrors;
import io.varve.mvcc.schema.StoreFormat;
import io.varve.mvcc.schema.StoreMeta;
import org.jspecify.annotations.Nullable;

/** Tells which versions of the on-disk format this program reads. */
public final class Formats {
  /** The format of Varve 0.1.0. */
  private static final int OLDEST = 2;

  private Formats() {}

  public static boolean isKnown(int version) {
    return version >= OLDEST && version <= StoreFormat.NEWEST;
  }

  /** Throws {@code UNKNOWN_FORMAT} unless this program reads a store or backup of this version. */
  public static void require(int version) {
    if (!isKnown(version)) {
      throw StoreErrors.unknownFormat(version, StoreFormat.NEWEST);
    }
  }

  /** Checks the row {@code format} of a store. A missing row counts as version 0. */
  public static void requireRow(byte @Nullable [] row) {
    require(StoreMeta.formatIn(row));
  }

  /** Throws {@code UNKNOWN_FORMAT} unless this program reads a checkpoint of this version. */
  public static void requireOfCheckpoint(String id, int version) {
    if (!isKnown(version)) {
      throw StoreErrors.unknownCheckpointFormat(id, version, StoreFormat.NEWEST);
    }
  }
}
