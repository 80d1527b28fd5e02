package io.varve.mvcc.schema;

/**
 * The version of a store's on-disk format, and the row of {@code meta} that records it.
 * Thread-safe.
 */
public final class StoreFormat {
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

  /** Returns the key of the row, which is the same in every version. */
  public static byte[] key() {
    return StoreMeta.formatKey();
  }
}
