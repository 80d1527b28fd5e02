package io.varve.log.segment;

/**
 * The default sizes of the commit log. The defaults are smaller if the disk or the quota is small.
 *
 * @param diskBytes the size of the log's disk
 * @param maxStoreBytes the size that the store may reach; 0 for no limit
 */
public record LogSizes(long diskBytes, long maxStoreBytes) {
  private static final long MAX_KEEP_BYTES = 1L << 30;
  private static final int SHARE_OF_DISK = 10;
  private static final int SHARE_OF_STORE = 4;

  private static final long MIN_SEGMENT_BYTES = 1L << 20;
  private static final int SEGMENTS_ON_DISK = 64;
  private static final int SEGMENTS_IN_STORE = 16;

  /** Returns the size above which the log is trimmed. */
  public long keepBytes() {
    return affordable(MAX_KEEP_BYTES);
  }

  /** Returns {@code maxBytes} of log, or less if the disk or the quota is small. */
  public long affordable(long maxBytes) {
    return share(maxBytes, SHARE_OF_DISK, SHARE_OF_STORE);
  }

  /** Returns the size of a segment. */
  public long segmentBytes() {
    return Math.max(
        MIN_SEGMENT_BYTES,
        share(LogSettings.DEFAULT_SEGMENT_BYTES, SEGMENTS_ON_DISK, SEGMENTS_IN_STORE));
  }

  private long share(long maxBytes, int partsOfDisk, int partsOfStore) {
    long bytes = Math.min(maxBytes, diskBytes / partsOfDisk);
    return maxStoreBytes == 0 ? bytes : Math.min(bytes, maxStoreBytes / partsOfStore);
  }
}
