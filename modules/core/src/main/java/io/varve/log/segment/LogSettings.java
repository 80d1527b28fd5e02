package io.varve.log.segment;

import io.varve.log.LogIdentity;
import io.varve.log.LogListener;
import java.time.InstantSource;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The settings of a {@link SegmentedCommitLog}.
 *
 * @param identity whose log it is
 * @param segmentBytes the size that segment files grow to; one that holds a larger record is larger
 * @param syncsBatches whether a batch is on stable storage before it is done
 * @param clock tells how old records are
 * @param nonces draws the random numbers of segments
 * @param writer runs one task at a time, in order, on a thread that is never interrupted
 * @param preparer runs the preparing of files, one task at a time, beside the writer
 * @param listener hears of writes and syncs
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

  /** The size of the first segment of a run, unless all are smaller: a start waits for it. */
  private static final long FIRST_SEGMENT_BYTES = 1L << 18;

  /** How much larger the next segment is, until they have their full size. */
  private static final int GROWTH = 4;

  /** Throws {@link IllegalArgumentException} for segments in which hardly a record fits. */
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

  /** The size of a segment that follows one of {@code bytes}. */
  long segmentBytesAfter(long bytes) {
    return Math.min(segmentBytes, bytes * GROWTH);
  }

  /** A nonce that is not 0. */
  long nextNonce() {
    long nonce = nonces.getAsLong();
    return nonce == 0 ? 1 : nonce;
  }
}
