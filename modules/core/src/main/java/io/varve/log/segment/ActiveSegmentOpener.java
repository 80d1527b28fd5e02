package io.varve.log.segment;

import io.varve.log.codec.BatchCodec;
import io.varve.log.codec.BatchCodec.RawRecord;
import io.varve.log.codec.LogRecordCodec;
import io.varve.log.file.LogFile;
import io.varve.log.file.LogFiles;
import io.varve.model.Invariant;
import io.varve.model.StoreErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Opens a log for writing. This class decides which of the recovered segments are kept, creates the
 * active segment, and then removes the other segments. A crash between these steps leaves files
 * that the active segment replaces.
 *
 * <p>The active segment starts with a copy of the recovered records above the flushed revision. The
 * records are copied because they may be only in the page cache and not on disk, and because an
 * opened log never writes to a segment that was written before this opening. The active segment is
 * built under a temporary name, synced, and renamed, and then the directory is synced. The rename
 * is the step that replaces the segments that held these records.
 */
final class ActiveSegmentOpener {
  /**
   * The file name suffix of segments that were abandoned because of damage. These files are kept
   * for manual recovery.
   */
  private static final String ABANDONED = ".abandoned";

  private static final int BATCH_BYTES = 1 << 20;

  private final LogFiles files;
  private final LogSettings settings;

  /**
   * The segments that stay, with the active one at the end, and the file to write that one with.
   */
  record Opened(SegmentChain chain, LogFile file) {}

  ActiveSegmentOpener(LogFiles files, LogSettings settings) {
    this.files = files;
    this.settings = settings;
  }

  /** Makes the first segment of a new log. Throws {@code STORAGE_CORRUPTED} if there is one. */
  Opened create(long base, long baseTimeMs) throws IOException {
    for (String name : files.list()) {
      if (SegmentName.parse(name) != null) {
        String log = settings.identity().directoryName();
        throw StoreErrors.corrupted(
            "the new log " + log + " has segment " + name + " already.", null);
      }
    }
    return createSegment(List.of(), header(base, baseTimeMs, 0, 0), null, 0);
  }

  /**
   * Continues the log after its last record. If {@code base} is above the last record, the log
   * starts anew after {@code base}.
   */
  Opened resume(LogRecovery.Recovered found, long base) throws IOException {
    Segment last = found.segments().getLast();
    Invariant.check(base >= last.last(), "the log must not begin below its end", last.last(), base);
    Opened opened =
        base > last.last()
            ? createSegment(List.of(), header(base, last.lastTimeMs(), 0, 0), null, 0)
            : copyUnflushed(found.segments(), found.writeAfter(), found.writeFrom());
    try {
      for (Segment segment : found.segments()) {
        segment.closeReading();
      }
      removeAllBut(opened.chain.all(), found);
    } catch (IOException | RuntimeException e) {
      opened.file.close();
      throw e;
    }
    return opened;
  }

  private Opened copyUnflushed(List<Segment> all, int first, LogPosition from) throws IOException {
    Segment holder = all.get(first);
    SegmentHeader old = holder.header();
    // An empty segment is replaced, so that starts without writes leave no files behind.
    SegmentHeader header =
        from.position() == SegmentHeader.BYTES
            ? header(from.revision(), from.timeMs(), old.predecessor(), old.predecessorEnd())
            : header(from.revision(), from.timeMs(), old.nonce(), from.position());
    List<Segment> retained = new ArrayList<>(all.subList(0, first));
    if (old.nonce() == header.predecessor()) {
      retained.add(new Segment(files, old, holder.fileBytes(), from));
    }
    long bytes = all.stream().skip(first).mapToLong(Segment::end).sum() - from.position();
    try (var records = new SegmentedCursor(new SegmentChain(all), holder, from)) {
      return createSegment(retained, header, records, bytes);
    }
  }

  private SegmentHeader header(long base, long timeMs, long predecessor, long predecessorEnd)
      throws IOException {
    return new SegmentHeader(
        settings.identity(),
        nextSequence(),
        settings.nextNonce(),
        base,
        timeMs,
        base,
        predecessor,
        predecessorEnd);
  }

  /** Returns a sequence number above the sequence numbers of all files, including damaged files. */
  private long nextSequence() throws IOException {
    long highest = 0;
    for (String name : files.list()) {
      SegmentName parts = SegmentName.parse(name);
      highest = parts == null ? highest : Math.max(highest, parts.sequence());
    }
    return highest + 1;
  }

  private void removeAllBut(List<Segment> retained, LogRecovery.Recovered found)
      throws IOException {
    List<String> names = retained.stream().map(Segment::name).toList();
    for (String name : files.list()) {
      if (names.contains(name)) {
        continue;
      }
      boolean isSegment = SegmentName.parse(name) != null;
      if (isSegment && found.damage() != null) {
        files.rename(name, name + ABANDONED);
      } else if (isSegment || found.leftOver().contains(name)) {
        files.delete(name);
      }
    }
    files.syncDirectory();
  }

  /**
   * Creates the segment that follows the retained ones. It is as large as the records need, so it
   * is small if there are few records.
   *
   * @param records the records to copy, or null for none
   * @param bytes the size of their batches in the old segments
   */
  private Opened createSegment(
      List<Segment> retained, SegmentHeader header, @Nullable SegmentedCursor records, long bytes)
      throws IOException {
    String name = SegmentName.of(header);
    String temporary = name + SegmentName.TEMPORARY;
    // Batches that are cut anew may need more heads, but any two in a row hold about a megabyte.
    long heads = BatchCodec.HEAD_BYTES + BatchCodec.ALIGNMENT;
    long needed = bytes + (2 * bytes / BATCH_BYTES + 4) * heads + SegmentHeader.BYTES;
    long size = Math.max(settings.firstSegmentBytes(), needed);
    files.delete(temporary); // what a start that was cut short has left
    LogFile file = files.open(temporary);
    try {
      SegmentPreallocator.fill(file, size, () -> false);
      file.write(header.encode(), 0);
      LogPosition end = records == null ? LogPosition.startOf(header) : copy(records, header, file);
      file.force();
      file.close();
      files.rename(temporary, name);
      files.syncDirectory();
      List<Segment> segments = new ArrayList<>(retained);
      segments.add(new Segment(files, header, size, end));
      return new Opened(new SegmentChain(segments), files.open(name));
    } catch (IOException | RuntimeException e) {
      SegmentPreallocator.discard(files, file, temporary, e);
      throw e;
    }
  }

  /** Copies records as they are, in batches of a megabyte. Returns the position after the last. */
  private static LogPosition copy(SegmentedCursor records, SegmentHeader header, LogFile file)
      throws IOException {
    LogPosition end = LogPosition.startOf(header);
    ByteBuffer batch = ByteBuffer.allocate(BATCH_BYTES);
    for (RawRecord next = records.nextRaw(); next != null; ) {
      int least = BatchCodec.HEAD_BYTES + next.bytes().remaining() + BatchCodec.ALIGNMENT;
      batch = batch.capacity() < least ? ByteBuffer.allocate(least) : batch;
      batch.clear().position(BatchCodec.HEAD_BYTES);
      LogRecordCodec.Head last;
      int count = 0;
      do {
        batch.put(next.bytes());
        last = next.head();
        count++;
        next = records.nextRaw();
      } while (next != null
          && next.bytes().remaining() + BatchCodec.ALIGNMENT <= batch.remaining());
      long at = end.position();
      BatchCodec.close(
          batch, 0, header.nonce(), at, header.synced(), BatchCodec.KIND_RECORDS, count);
      end = new LogPosition(at + batch.position(), last.revision(), last.timeMs());
      file.write(batch.flip(), at);
    }
    return end;
  }
}
