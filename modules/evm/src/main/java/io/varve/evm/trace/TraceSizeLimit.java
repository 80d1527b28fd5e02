package io.varve.evm.trace;

/**
 * Counts the bytes of one or more traces. A tracer spends them before it copies anything; beyond
 * the limit, a {@link TraceTooLargeException} ends the execution. The heap and the JSON each take
 * up to about three times as much. Not thread-safe.
 */
public final class TraceSizeLimit {
  /** The estimated size of a step, a call or a log without its parts of variable length. */
  static final long ENTRY_BYTES = 100;

  private final long maxBytes;
  private long spentBytes;

  public TraceSizeLimit(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void spend(long bytes) {
    spentBytes += bytes;
    if (spentBytes > maxBytes) {
      throw new TraceTooLargeException(maxBytes);
    }
  }
}
