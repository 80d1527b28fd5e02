package io.varve.log;

import io.varve.log.BatchCodec.RawRecord;
import io.varve.model.StoreErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Makes the first segment that a run writes to. It holds the records above the flushed revision
 * that the start has found. They are copied since they may be in the page cache and not on disk,
 * and since no run writes to a segment of another.
 *
 * <p>It is built under the name of a temporary file, synced, renamed, and the directory synced; the
 * rename is what replaces the segments that held these records. It is as large as they need, and
 * small where there are few.
 */
final class FirstSegment {
  private static final int GROUP_BYTES = 1 << 20;

  private final LogFiles files;
  private final LogSettings settings;
  private final SegmentHeader header;

  private ByteBuffer buffer = ByteBuffer.allocateDirect(GROUP_BYTES);
  private LogPosition end;

  FirstSegment(LogFiles files, LogSettings settings, SegmentHeader header) {
    this.files = files;
    this.settings = settings;
    this.header = header;
    this.end = LogPosition.startOf(header);
  }

  /** A segment and the file to write it with. */
  record Opened(Segment segment, LogFile file) {}

  /**
   * Makes the segment.
   *
   * @param records what is copied, or null for none
   * @param bytes the size of their groups in the old segments
   */
  Opened make(@Nullable SegmentedCursor records, long bytes) throws IOException {
    String name = SegmentName.of(header);
    String temporary = name + SegmentName.TEMPORARY;
    // Groups that are cut anew may need more heads, but any two in a row hold about a megabyte.
    long heads = BatchCodec.HEAD_BYTES + BatchCodec.ALIGNMENT;
    long needed = bytes + (2 * bytes / GROUP_BYTES + 4) * heads + SegmentHeader.BYTES;
    long size = Math.max(settings.firstSegmentBytes(), needed);
    files.delete(temporary); // what a start that was cut short has left
    LogFile file = files.open(temporary);
    try {
      SegmentPool.fill(file, size);
      file.write(header.encode(), 0);
      if (records != null) {
        copy(records, file);
      }
      file.force();
      files.rename(temporary, name);
      files.syncDirectory();
      return new Opened(new Segment(files, header, size, end), file);
    } catch (IOException | RuntimeException e) {
      SegmentPool.discard(files, file, temporary, e);
      throw e;
    }
  }

  /** Copies the records as they are, in groups of a megabyte. */
  private void copy(SegmentedCursor records, LogFile file) throws IOException {
    LogRecordCodec.Head last = null;
    int count = 0;
    buffer.clear().position(BatchCodec.HEAD_BYTES);
    for (RawRecord logged = records.nextRaw(); logged != null; logged = records.nextRaw()) {
      if (last != null && buffer.remaining() < logged.length() + BatchCodec.ALIGNMENT) {
        write(last, count, file);
        count = 0;
      }
      makeRoom(logged.length());
      BatchCodec.copy(buffer, logged);
      last = logged.head();
      count++;
    }
    if (last != null) {
      write(last, count, file);
    }
  }

  /** Enlarges the buffer for a record that is larger than a group. */
  private void makeRoom(int length) {
    if (buffer.remaining() < length + BatchCodec.ALIGNMENT) {
      buffer = ByteBuffer.allocateDirect(BatchCodec.HEAD_BYTES + length + BatchCodec.ALIGNMENT);
      buffer.position(BatchCodec.HEAD_BYTES);
    }
  }

  private void write(LogRecordCodec.Head last, int count, LogFile file) throws IOException {
    BatchCodec.close(
        buffer, 0, header.nonce(), end.position(), header.synced(), BatchCodec.KIND_RECORDS, count);
    int bytes = buffer.position();
    file.write(buffer.flip(), end.position());
    end = new LogPosition(end.position() + bytes, last.revision(), last.timeMs());
    buffer.clear().position(BatchCodec.HEAD_BYTES);
  }

  /** Throws {@code STORAGE_CORRUPTED} if there is a segment already. */
  static void requireNone(LogFiles files, LogIdentity identity) throws IOException {
    for (String name : files.list()) {
      if (SegmentName.parse(name) != null) {
        throw StoreErrors.corrupted(
            "the new log " + identity.directoryName() + " has segment " + name + " already.", null);
      }
    }
  }
}
