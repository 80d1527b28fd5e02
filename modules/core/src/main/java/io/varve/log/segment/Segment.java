package io.varve.log.segment;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.LogErrors;
import io.varve.log.file.LogFile;
import io.varve.log.file.LogFiles;
import io.varve.model.StoreErrors;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A segment of a log, as readers see it. All bytes before {@link #end} are written and do not
 * change.
 *
 * <p>A reader pins a segment for one step. While the segment is pinned, its file is neither reused
 * nor deleted. A retired segment cannot be pinned.
 */
final class Segment {
  private final LogFiles files;
  private final SegmentHeader header;
  private final String name;
  private final long fileBytes;
  private final SegmentIndex index;

  /**
   * Written by one thread at a time. The end is written last, because writing the end publishes the
   * other fields.
   */
  private volatile long last;

  private volatile long lastTimeMs;
  private volatile long end;

  /**
   * The revision of the first record of the log while this is the oldest segment, or 0 if that
   * revision is unknown.
   */
  private volatile long firstOfLog;

  private volatile boolean isDamaged;

  @GuardedBy("this")
  private @Nullable LogFile reading;

  @GuardedBy("this")
  private int pins;

  @GuardedBy("this")
  private boolean isRetired;

  @GuardedBy("this")
  private boolean isClosed;

  Segment(LogFiles files, SegmentHeader header, long fileBytes, LogPosition end) {
    this.files = files;
    this.header = header;
    this.name = SegmentName.of(header);
    this.fileBytes = fileBytes;
    this.index = new SegmentIndex(header.base());
    this.last = end.revision();
    this.lastTimeMs = end.timeMs();
    this.end = end.position();
  }

  SegmentHeader header() {
    return header;
  }

  String name() {
    return name;
  }

  long fileBytes() {
    return fileBytes;
  }

  SegmentIndex index() {
    return index;
  }

  long last() {
    return last;
  }

  long lastTimeMs() {
    return lastTimeMs;
  }

  long end() {
    return end;
  }

  long firstOfLog() {
    return firstOfLog;
  }

  void noteFirstOfLog(long revision) {
    firstOfLog = revision;
  }

  /** Whether a reader has met damage, so that the file must not be used again. */
  boolean isDamaged() {
    return isDamaged;
  }

  void noteDamage() {
    isDamaged = true;
  }

  void publish(long newEnd, long newLast, long newLastTimeMs) {
    last = newLast;
    lastTimeMs = newLastTimeMs;
    end = newEnd;
  }

  /**
   * Pins the segment. Returns the file to read from until {@link #unpin}, or null if the segment
   * was retired. Throws {@code STORE_UNAVAILABLE} once the log is closed.
   */
  synchronized @Nullable LogFile pin() throws IOException {
    if (isClosed) {
      throw StoreErrors.unavailable("The log is closed. Try again later.");
    }
    if (isRetired) {
      return null;
    }
    if (reading == null) {
      reading = files.openToRead(name);
    }
    pins++;
    return reading;
  }

  /** Releases a pin. Returns whether the segment is retired and this was its last pin. */
  synchronized boolean unpin() {
    pins--;
    return isRetired && pins == 0;
  }

  synchronized void retire() {
    isRetired = true;
  }

  synchronized boolean isPinned() {
    return pins > 0;
  }

  /**
   * Closes the file permanently, so that a late reader, such as a request for the status, cannot
   * reopen the file.
   */
  synchronized void close() {
    isClosed = true;
    try {
      closeReading();
    } catch (IOException e) {
      throw LogErrors.of("close the log", e);
    }
  }

  /** Closes the file until the segment is pinned again. */
  synchronized void closeReading() throws IOException {
    LogFile open = reading;
    reading = null;
    if (open != null) {
      open.close();
    }
  }
}
