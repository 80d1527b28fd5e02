package io.varve.mvcc;

import io.varve.model.StoreErrors;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The version of the on-disk format, and the row of {@code meta} that records it. Thread-safe. */
public final class StoreFormat {
  /** The only version that this program reads and writes. */
  public static final int VERSION = 3;

  private StoreFormat() {}

  /** Returns the key of the row, which is the same in every version. */
  public static byte[] key() {
    return StoreMeta.ascii("format");
  }

  static byte[] row() {
    return ByteBuffer.allocate(Integer.BYTES).putInt(VERSION).array();
  }

  /**
   * Throws {@code UNKNOWN_FORMAT} unless {@code row} names {@link #VERSION}, and {@code
   * STORAGE_CORRUPTED} if it cannot be read. A missing row counts as version 0.
   */
  public static void require(byte @Nullable [] row) {
    int found = row == null ? 0 : StoreMeta.fields("format", row, Integer.BYTES).getInt();
    if (found != VERSION) {
      throw StoreErrors.unknownFormat(found, VERSION);
    }
  }
}
