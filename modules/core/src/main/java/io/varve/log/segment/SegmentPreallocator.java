package io.varve.log.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.codec.BatchCodec;
import io.varve.log.file.LogFile;
import io.varve.log.file.LogFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one file ready to become the next segment. The space of the file is reserved, so that
 * writing records to the file cannot fail on a full disk.
 *
 * <p>If the log syncs each batch, the file is also filled with zeros, because the first write to a
 * reserved block changes the file's metadata, which would double the cost of that sync. If the log
 * does not sync each batch, the zeros would only double the bytes written.
 *
 * <p>The file of a trimmed segment is reused. The old batches in that file are invalid in the new
 * segment, because they have another nonce. A segment file is renamed, and the directory is synced,
 * before the file is written again. All file system calls are made under the lock of this object,
 * so that only one file is created at a time.
 */
final class SegmentPreallocator {
  private static final int CHUNK_BYTES = 1 << 18;

  /** A file of the pool. The file is open, and does not have the name of a segment. */
  record Spare(LogFile file, String name, long bytes) {}

  private final LogFiles files;
  private final LogSettings settings;

  @GuardedBy("this")
  private long createdCount;

  @GuardedBy("this")
  private boolean isClosed;

  /** The size of the next file that is made. */
  @GuardedBy("this")
  private long nextBytes;

  /**
   * The sequence number of the first segment whose file may be reused. The files of earlier
   * segments are deleted, because they may contain erased values.
   */
  @GuardedBy("this")
  private long firstReusedSequence;

  private volatile @Nullable Spare ready;

  SegmentPreallocator(LogFiles files, LogSettings settings) {
    this.files = files;
    this.settings = settings;
    this.nextBytes = settings.segmentBytesAfter(settings.firstSegmentBytes());
  }

  /**
   * Prepares a file of at least {@code least} bytes in the background, unless such a file is ready.
   * A failure is reported when the file is taken.
   */
  void prepareLater(long least) {
    settings
        .preparer()
        .execute(
            () -> {
              try {
                prepare(least);
              } catch (IOException _) {
                return; // There is still no file: take() tries again and tells why.
              }
              settings.listener().capacityAvailable();
            });
  }

  private synchronized void prepare(long least) throws IOException {
    Spare small = ready;
    if (isClosed || (small != null && small.bytes >= least)) {
      return;
    }
    ready = null;
    if (small != null) {
      small.file.close();
      files.delete(small.name);
    }
    ready = create(least);
  }

  /**
   * Returns the next file, which has at least {@code least} bytes. Creates the file if no file is
   * ready.
   */
  synchronized Spare take(long least) throws IOException {
    prepare(least);
    Spare spare = ready == null ? create(least) : ready;
    ready = null;
    return spare;
  }

  @GuardedBy("this")
  private Spare create(long least) throws IOException {
    String name = nextName();
    LogFile file = files.open(name);
    try {
      long bytes = Math.max(nextBytes, least);
      if (!settings.syncsBatches() && file.allocate(bytes)) {
        file.force();
      } else {
        fill(file, bytes);
      }
      nextBytes = settings.segmentBytesAfter(nextBytes);
      return new Spare(file, name, bytes);
    } catch (IOException | RuntimeException | Error e) {
      discard(files, file, name, e);
      throw e;
    }
  }

  @GuardedBy("this")
  private String nextName() {
    return "spare-" + createdCount++ + SegmentName.TEMPORARY;
  }

  /** Deletes a file that could not be written in full, to free its space. */
  static void discard(LogFiles files, LogFile file, String name, Throwable cause) {
    try {
      file.close();
      files.delete(name);
    } catch (IOException e) {
      cause.addSuppressed(e);
    }
  }

  /**
   * Returns how large a file must be to hold a batch of {@code bytes} and the marker that seals the
   * segment.
   */
  static long fileBytes(long bytes) {
    return SegmentHeader.BYTES + bytes + 2 * BatchCodec.HEAD_BYTES;
  }

  /**
   * Fills the file with zeros and syncs it, so that all blocks are allocated and the size of the
   * file no longer changes.
   */
  static void fill(LogFile file, long bytes) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, bytes));
    for (long at = 0; at < bytes; at += zeros.limit()) {
      zeros.clear().limit((int) Math.min(zeros.capacity(), bytes - at));
      file.write(zeros, at);
    }
    file.force();
  }

  /**
   * Replaces the prepared file with a small new file, and reuses no file until {@link #reuseFrom}
   * is called.
   */
  synchronized void stopReuse() throws IOException {
    firstReusedSequence = Long.MAX_VALUE;
    Spare old = ready;
    ready = null;
    if (old != null) {
      old.file.close();
      files.delete(old.name);
    }
    nextBytes = settings.firstSegmentBytes();
    prepare(0);
  }

  /** Reuses the files of this segment and of later segments. */
  synchronized void reuseFrom(long sequence) {
    firstReusedSequence = sequence;
  }

  /**
   * Takes the file of a segment that is no longer read. The pool keeps one such file for reuse, and
   * deletes further files.
   *
   * @param isRetry whether an earlier call has failed, in which case the file may no longer exist
   */
  synchronized void recycle(Segment segment, boolean isRetry) throws IOException {
    if (segment.fileBytes() == settings.segmentBytes()
        && !segment.isDamaged()
        && segment.header().sequence() >= firstReusedSequence
        && ready == null
        && !isRetry
        && !isClosed) {
      ready = reuse(segment);
    } else {
      files.delete(segment.name());
      files.syncDirectory(); // before the next, so that segments disappear from the old end
    }
  }

  @GuardedBy("this")
  private Spare reuse(Segment segment) throws IOException {
    String name = nextName();
    files.rename(segment.name(), name);
    try {
      files.syncDirectory();
      return new Spare(files.open(name), name, settings.segmentBytes());
    } catch (IOException e) {
      try {
        files.delete(name);
      } catch (IOException second) {
        e.addSuppressed(second); // the next start deletes it
      }
      throw e;
    }
  }

  /** Bytes of the file that is ready; 0 if there is none. */
  long bytes() {
    Spare spare = ready;
    return spare == null ? 0 : spare.bytes;
  }

  synchronized void close() throws IOException {
    isClosed = true;
    Spare spare = ready;
    ready = null;
    if (spare != null) {
      spare.file().close();
      files.delete(spare.name());
    }
  }
}
