package io.varve.bench.http;

/**
 * The time that is measured. Before it the server warms up; after it the last responses come.
 *
 * @param startNanos as {@link System#nanoTime} tells it
 * @param endNanos as {@link System#nanoTime} tells it
 */
record MeasurementWindow(long startNanos, long endNanos) {
  static final long NANOS_PER_SECOND = 1_000_000_000L;

  static MeasurementWindow of(double warmupSeconds, double seconds) {
    long start = System.nanoTime() + Math.round(warmupSeconds * NANOS_PER_SECOND);
    return new MeasurementWindow(start, start + Math.round(seconds * NANOS_PER_SECOND));
  }

  boolean hasBegun(long nanos) {
    return nanos - startNanos >= 0;
  }

  boolean isOver(long nanos) {
    return nanos - endNanos >= 0;
  }

  long lengthNanos() {
    return endNanos - startNanos;
  }
}
