package io.varve.mvcc.schema;

/**
 * How many idempotency records may be stored.
 *
 * @param maxCount idempotency records at a time
 * @param maxBytes bytes of their rows
 */
public record IdempotencyLimits(long maxCount, long maxBytes) {
  /** The limits of the service unless configured otherwise. */
  public static final IdempotencyLimits DEFAULTS = new IdempotencyLimits(5_000_000, 1L << 30);
}
