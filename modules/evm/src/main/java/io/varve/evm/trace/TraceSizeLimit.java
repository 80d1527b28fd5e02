package io.varve.evm.trace;

/** Counts the bytes of a trace. A tracer spends them before it copies anything. */
final class TraceSizeLimit {
  /** The estimated size of a step, a call or a log without its parts of variable length. */
  static final long ENTRY_BYTES = 100;

  private final long maxBytes;
  private long spentBytes;

  TraceSizeLimit(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  void spend(long bytes) {
    spentBytes += bytes;
    if (spentBytes > maxBytes) {
      throw new TraceTooLargeException(maxBytes);
    }
  }
}
