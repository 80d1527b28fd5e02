package io.varve.mvcc.schema;

import io.varve.model.StoreErrors;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The version of a store's on-disk format, and the row of {@code meta} that records it.
 * Thread-safe.
 */
public final class StoreFormat {
  /** The oldest version that this program reads. */
  public static final int OLDEST = 2;

  /** The version that keeps the commit log in files of its own. */
  public static final int LOG_FILES = 3;

  /** The version that adds erasures. */
  public static final int ERASURES = 7;

  /** The version that adds the current table. */
  public static final int CURRENT_TABLE = 8;

  /** The version that adds tags, and the rows of locks and queues. */
  public static final int COORDINATION = 10;

  /** The version of the preceding release, which a cluster keeps until all members read more. */
  public static final int PRECEDING = 10;

  /** The newest version that this program reads, which adds the id of the caller to a tag. */
  public static final int NEWEST = 11;

  private final StoreMeta meta;
  private volatile int version;

  /** The format of an open store. */
  public StoreFormat(StoreMeta meta) {
    this.meta = meta;
    this.version = meta.format();
  }

  public int version() {
    return version;
  }

  /** Returns the lowest version of a store that is open for writing. */
  public static int lowest(boolean isReplica) {
    return isReplica ? PRECEDING : NEWEST;
  }

  /** Raises the version, on stable storage, unless it is high enough. */
  public synchronized void raiseTo(int needed) {
    if (version < needed) {
      meta.writeFormat(needed);
      version = needed;
    }
  }

  /** Whether this program reads stores of this version. */
  public static boolean isKnown(int version) {
    return version >= OLDEST && version <= NEWEST;
  }

  /** Returns the key of the row, which is the same in every version. */
  public static byte[] key() {
    return StoreMeta.ascii("format");
  }

  static byte[] row(int version) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(version).array();
  }

  /**
   * Throws {@code UNKNOWN_FORMAT} unless {@code row} names a known version, and {@code
   * STORAGE_CORRUPTED} if it cannot be read. A missing row counts as version 0.
   */
  public static void require(byte @Nullable [] row) {
    int found = versionIn(row);
    if (!isKnown(found)) {
      throw StoreErrors.unknownFormat(found, NEWEST);
    }
  }

  static int versionIn(byte @Nullable [] row) {
    return row == null ? 0 : StoreMeta.fields("format", row, Integer.BYTES).getInt();
  }
}
