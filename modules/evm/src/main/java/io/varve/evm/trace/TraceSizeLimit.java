package io.varve.evm.trace;

/**
 * Limits the total size of one or more traces. A tracer counts bytes here before it copies any
 * data. Above the limit, a {@link TraceTooLargeException} ends the execution. The heap and the JSON
 * of a trace can each be about three times the counted size. Not thread-safe.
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
