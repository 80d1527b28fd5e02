package io.varve.txn.interactive;

/**
 * How long the holder of a key's turn may take. The timeout grows with the time that the
 * transactions on the key need. It shrinks while holders do not finish, so that all waiting calls
 * of a dead process together cost little more than one. Not thread-safe.
 */
final class TurnTimeout {

  private static final int MAX_FACTOR = 8;
  private static final int MIN_DIVISOR = 32;

  private final long usualNanos;
  private long nanos;

  TurnTimeout(long usualNanos) {
    this.usualNanos = usualNanos;
    this.nanos = usualNanos;
  }

  long nanos() {
    return nanos;
  }

  void noteEvicted() {
    nanos = Math.max(usualNanos / MIN_DIVISOR, nanos / 2);
  }

  /**
   * Notes that a holder has finished, evicted or not. A very late end is the expiry of an abandoned
   * transaction.
   */
  void noteReleased(long heldNanos) {
    long maxNanos = MAX_FACTOR * usualNanos;
    nanos = heldNanos > maxNanos ? usualNanos : Math.clamp(2 * heldNanos, usualNanos, maxNanos);
  }
}
