package io.varve.model;

import java.time.Duration;

/**
 * The outcome of a request, kept with its commit so that a repeated request gets the same answer.
 *
 * @param id the id under which it is found
 * @param keepMs how long it is kept, in milliseconds; 1 or more
 * @param content the content as the caller encoded it; opaque here, and must not be changed
 */
@SuppressWarnings("ArrayRecordComponent") // equal only with the same array, which is enough
public record IdempotencyRecord(IdempotencyId id, long keepMs, byte[] content) {
  /** Heap bytes of a record besides its content: objects, map entry, its part in a commit. */
  private static final int OVERHEAD_BYTES = 160;

  public IdempotencyRecord {
    if (keepMs < 1) {
      throw new IllegalArgumentException("An outcome must be kept for 1 ms at least.");
    }
  }

  /** Creates a record to keep for the duration {@code keep}. Takes ownership of the array. */
  public static IdempotencyRecord of(IdempotencyId id, Duration keep, byte[] content) {
    return new IdempotencyRecord(id, keep.toMillis(), content);
  }

  public long estimateBytes() {
    return OVERHEAD_BYTES + (long) content.length;
  }
}
