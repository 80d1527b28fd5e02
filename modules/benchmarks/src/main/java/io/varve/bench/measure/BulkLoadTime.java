package io.varve.bench.measure;

/**
 * How long it took to fill stores.
 *
 * @param stores that were filled, one after the other
 * @param acknowledgedNanos up to the last acknowledgement, added up
 * @param flushedNanos until everything was where it stays, added up
 */
public record BulkLoadTime(long stores, long acknowledgedNanos, long flushedNanos) {
  public static final BulkLoadTime ZERO = new BulkLoadTime(0, 0, 0);

  public BulkLoadTime plus(BulkLoadTime other) {
    return new BulkLoadTime(
        stores + other.stores,
        acknowledgedNanos + other.acknowledgedNanos,
        flushedNanos + other.flushedNanos);
  }
}
