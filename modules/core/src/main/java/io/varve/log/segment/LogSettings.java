package io.varve.log.segment;

import io.varve.log.LogIdentity;
import io.varve.log.LogListener;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The settings of a {@link SegmentedCommitLog}.
 *
 * @param identity the identity of the log
 * @param segmentBytes the size that segment files grow to; a file that holds a larger record
 *     exceeds this size
 * @param syncsBatches whether a batch is on stable storage before it completes
 * @param clock tells how old records are
 * @param nonces draws the random numbers of segments
 * @param writer runs one task at a time, in order, on a thread that is never interrupted
 * @param preparer prepares files, one task at a time, concurrently with the writer
 * @param listener is notified of writes and syncs
 */
public record LogSettings(
    LogIdentity identity,
    long segmentBytes,
    boolean syncsBatches,
    InstantSource clock,
    LongSupplier nonces,
    Executor writer,
    Executor preparer,
    LogListener listener) {
  public static final long DEFAULT_SEGMENT_BYTES = 64L << 20;

  /**
   * The size of the first segment after startup, unless the configured segment size is smaller. The
   * first segment is small because startup waits for its creation.
   */
  private static final long FIRST_SEGMENT_BYTES = 1L << 18;

  /**
   * The factor by which each segment is larger than the previous segment, until segments reach
   * their full size.
   */
  private static final int GROWTH = 4;

  /** Throws {@link IllegalArgumentException} if the segment size is out of range. */
  public LogSettings {
    if (segmentBytes < 2L * SegmentHeader.BYTES || segmentBytes > Integer.MAX_VALUE) {
      throw new IllegalArgumentException(
          "The segment size must be between %s and %s bytes, but is %s."
              .formatted(2L * SegmentHeader.BYTES, Integer.MAX_VALUE, segmentBytes));
    }
  }

  long firstSegmentBytes() {
    return Math.min(segmentBytes, FIRST_SEGMENT_BYTES);
  }

  /** Returns the size of the segment that follows a segment of {@code bytes} bytes. */
  long segmentBytesAfter(long bytes) {
    return Math.min(segmentBytes, bytes * GROWTH);
  }

  /** A nonce that is not 0. */
  long nextNonce() {
    long nonce = nonces.getAsLong();
    return nonce == 0 ? 1 : nonce;
  }
}
