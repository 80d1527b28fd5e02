package io.varve.log.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.codec.BatchCodec;
import io.varve.log.file.LogFile;
import io.varve.log.file.LogFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one file ready to become the next segment. The space of the file is reserved, so that
 * writing records to the file cannot fail on a full disk.
 *
 * <p>If the log syncs each batch, the file is also filled with zeros, because the first write to a
 * reserved block changes the file's metadata, which would double the cost of that sync. If the log
 * does not sync each batch, the zeros would only double the bytes written. The same holds during a
 * load, whose syncs are few.
 *
 * <p>The files of trimmed segments are reused, which saves the zeros. A few such files wait for
 * their turn, because a trim frees several files at once, usually while a file is ready. The old
 * batches in a reused file are invalid in the new segment, because they have another nonce. A
 * segment file is renamed, and the directory is synced, before the file is written again. All file
 * system calls are made under the lock of this object, so that only one file is created at a time.
 */
final class SegmentPreallocator implements Closeable {
  private static final int CHUNK_BYTES = 1 << 18;

  /** The most zeros that one sync writes. The sync of a commit may have to wait for that sync. */
  static final int SYNC_BYTES = 4 * CHUNK_BYTES;

  /** A file of the pool. The file is open, and does not have the name of a segment. */
  record Spare(LogFile file, String name, long bytes, boolean isFilled) {}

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

  /** The files of trimmed segments that wait for reuse. Changed only under the lock. */
  private final Queue<String> reusable = new ConcurrentLinkedQueue<>();

  @GuardedBy("this")
  private long maxReusable;

  /**
   * The files to delete. A name stays until its file is gone, so that no erasure misses the file.
   */
  @GuardedBy("this")
  private final Queue<String> obsolete = new ArrayDeque<>();

  /** Whether a commit waits for the next file, which is then filled as fast as possible. */
  private volatile boolean isAwaited;

  /** Whether the last file was taken for a large batch. */
  @GuardedBy("this")
  private boolean isLoading;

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
    isAwaited = least > 0;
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
    if (small != null) {
      dropReady();
      deleteObsolete();
    }
    ready =
        reusable.isEmpty() || least > settings.segmentBytes()
            ? create(least)
            : new Spare(
                files.open(reusable.element()), reusable.remove(), settings.segmentBytes(), true);
  }

  /**
   * Returns the next file, which has at least {@code least} bytes. Creates the file if no file is
   * ready.
   */
  synchronized Spare take(long least) throws IOException {
    isLoading = least >= SYNC_BYTES;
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
      boolean needsZeros = settings.syncsBatches() && !isLoading && least < SYNC_BYTES;
      boolean isAllocated = !needsZeros && file.allocate(bytes);
      if (isAllocated) {
        file.force();
      } else {
        fill(file, bytes, () -> !isAwaited);
      }
      nextBytes = settings.segmentBytesAfter(nextBytes);
      return new Spare(file, name, bytes, !isAllocated);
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
   *
   * @param syncsInSteps whether to sync after every {@link #SYNC_BYTES}, and not only at the end
   */
  static void fill(LogFile file, long bytes, BooleanSupplier syncsInSteps) throws IOException {
    ByteBuffer zeros = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, bytes));
    for (long at = 0; at < bytes; at += zeros.limit()) {
      if (at > 0 && at % SYNC_BYTES == 0 && syncsInSteps.getAsBoolean()) {
        file.force();
      }
      zeros.clear().limit((int) Math.min(zeros.capacity(), bytes - at));
      file.write(zeros, at);
    }
    file.force();
  }

  /**
   * Replaces all files of the pool with a small new file, and reuses no file until {@link
   * #reuseFrom} is called.
   */
  synchronized void stopReuse() throws IOException {
    firstReusedSequence = Long.MAX_VALUE;
    deleteAll();
    nextBytes = settings.firstSegmentBytes();
    prepare(0);
  }

  /** Reuses the files of this segment and of later segments. */
  synchronized void reuseFrom(long sequence) {
    firstReusedSequence = sequence;
  }

  /**
   * Takes the file of a segment that is no longer read. Deletes the file if it cannot be reused, or
   * if the pool is full.
   *
   * @param isRetry whether an earlier call has failed, in which case the file may no longer exist
   */
  synchronized void recycle(Segment segment, boolean isRetry) throws IOException {
    if (segment.fileBytes() == settings.segmentBytes()
        && !segment.isDamaged()
        && segment.header().sequence() >= firstReusedSequence
        && (ready == null || reusable.size() < maxReusable)
        && !isRetry
        && !isClosed) {
      keepForReuse(segment);
      prepare(0);
    } else {
      files.delete(segment.name());
      files.syncDirectory(); // before the next, so that segments disappear from the old end
    }
  }

  @GuardedBy("this")
  private void keepForReuse(Segment segment) throws IOException {
    String name = nextName();
    files.rename(segment.name(), name);
    try {
      files.syncDirectory();
      reusable.add(name);
    } catch (IOException e) {
      obsolete.add(name);
      try {
        deleteObsolete();
      } catch (IOException second) {
        e.addSuppressed(second); // the next trim deletes it
      }
      throw e;
    }
  }

  /** Limits the number of files that wait for reuse, and deletes the excess, in the background. */
  void limitReusableLater(long maxFiles) {
    settings.preparer().execute(() -> limitReusable(maxFiles));
  }

  private synchronized void limitReusable(long maxFiles) {
    if (isClosed) {
      return;
    }
    maxReusable = maxFiles;
    dropReusableAbove(maxFiles);
    try {
      deleteObsolete();
    } catch (IOException _) {
      // The next trim tries again, and stopReuse() reports the failure.
    }
  }

  @GuardedBy("this")
  private void dropReusableAbove(long maxFiles) {
    while (reusable.size() > maxFiles) {
      obsolete.add(reusable.remove());
    }
  }

  @GuardedBy("this")
  private void dropReady() throws IOException {
    Spare spare = ready;
    ready = null;
    if (spare != null) {
      obsolete.add(spare.name);
      spare.file.close();
    }
  }

  @GuardedBy("this")
  private void deleteObsolete() throws IOException {
    while (!obsolete.isEmpty()) {
      files.delete(obsolete.element());
      obsolete.remove();
    }
  }

  @GuardedBy("this")
  private void deleteAll() throws IOException {
    dropReusableAbove(0);
    dropReady();
    deleteObsolete();
  }

  /** Bytes of the file that is ready, and of the files that wait for reuse. */
  long bytes() {
    return readyBytes() + reusable.size() * settings.segmentBytes();
  }

  /** Bytes of the file that is ready; 0 if there is none. */
  long readyBytes() {
    Spare spare = ready;
    return spare == null ? 0 : spare.bytes;
  }

  @Override
  public synchronized void close() throws IOException {
    isClosed = true;
    deleteAll();
  }
}
