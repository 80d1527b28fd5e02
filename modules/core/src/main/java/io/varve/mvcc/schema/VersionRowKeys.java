package io.varve.mvcc.schema;

import io.varve.model.Key;
import io.varve.storage.ColumnFamily;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Decodes the key of a raw row of {@link ColumnFamily#VERSIONS}. */
public final class VersionRowKeys {

  private VersionRowKeys() {}

  /** Returns the user key, or null for a reserved row. Reserved rows sort below all versions. */
  public static @Nullable Key key(byte[] row) {
    return isVersion(row) ? VersionedKeyCodec.key(row) : null;
  }

  /** Returns the revision, or 0 for a reserved row. */
  public static long revision(byte[] row) {
    return isVersion(row) ? VersionedKeyCodec.revision(row) : 0;
  }

  private static boolean isVersion(byte[] row) {
    return Arrays.compareUnsigned(row, VersionedKeyCodec.FIRST_VERSION) >= 0;
  }
}
