package io.varve.mvcc.idempotency;

/**
 * How many idempotency records may be stored. The slots of clients have limits of their own, so
 * that neither kind of record displaces the other.
 *
 * @param maxCount records of requests and transactions at a time
 * @param maxBytes bytes of their rows; the rows of slots may take as many bytes again
 */
public record IdempotencyLimits(long maxCount, long maxBytes) {
  /** The limits of the service unless configured otherwise. */
  public static final IdempotencyLimits DEFAULTS = new IdempotencyLimits(5_000_000, 1L << 30);

  /**
   * The bytes that a slot with a short response takes on disk, including the keys of its rows,
   * rounded up.
   */
  private static final int SLOT_BYTES = 512;

  /**
   * By default, {@code maxBytes} is at most the size of the disk, and at most the quota, divided by
   * this number.
   */
  private static final int SHARE_OF_SPACE = 16;

  /**
   * Returns the default value of {@code maxBytes}.
   *
   * @param maxStoreBytes the quota; 0 for none
   */
  public static long defaultMaxBytes(long diskBytes, long maxStoreBytes) {
    long space = maxStoreBytes > 0 ? Math.min(maxStoreBytes, diskBytes) : diskBytes;
    return Math.clamp(space / SHARE_OF_SPACE, 1, DEFAULTS.maxBytes());
  }

  long maxSlots() {
    return Math.ceilDiv(maxBytes, SLOT_BYTES);
  }
}
