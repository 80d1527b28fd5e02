package io.varve.log.segment;

import io.varve.log.LogIdentity;
import io.varve.log.LogListener;
import io.varve.log.LogRetention;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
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

  private static final int MAX_REUSABLE_FILES = 4;

  /** The files that wait for reuse take at most the retained bytes divided by this number. */
  private static final int REUSABLE_SHARE = 4;

  /** The period whose writes predict the demand for files. It spans several scheduled prunes. */
  private static final Duration DEMAND_PERIOD = Duration.ofMinutes(5);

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

  /**
   * Returns how many trimmed files may wait for reuse: at most as many as the log has filled
   * recently. An idle log therefore keeps no such file, and neither does a trim that must free
   * space.
   */
  long maxReusableFiles(List<Segment> segments, LogRetention keep) {
    long sinceMs = clock.millis() - DEMAND_PERIOD.toMillis();
    long filled =
        segments.subList(0, segments.size() - 1).stream()
            .filter(segment -> segment.lastTimeMs() >= sinceMs)
            .count();
    long affordable = keep.keepBytes() / REUSABLE_SHARE / segmentBytes;
    return Math.min(MAX_REUSABLE_FILES, Math.min(filled, affordable));
  }

  /** A nonce that is not 0. */
  long nextNonce() {
    long nonce = nonces.getAsLong();
    return nonce == 0 ? 1 : nonce;
  }
}
