package io.varve.log.segment;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.codec.BatchCodec;
import io.varve.log.codec.PackedWrites;
import io.varve.log.codec.RecordListCodec;
import io.varve.log.file.LogFile;
import io.varve.log.file.LogFiles;
import io.varve.model.Invariant;
import io.varve.model.StoreErrors;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes batches and syncs them, on the threads that {@link AppendQueue} chooses. One sync runs at
 * a time; a short batch may be written meanwhile. Any thread may call {@link #durable} and {@link
 * #failure}.
 *
 * <p>The writer moves to a new segment in this order: it writes and syncs the header of the new
 * segment, gives the new file its name and syncs the directory, and then seals the old segment.
 * Sealed files are kept open until a sync has forced them, oldest first, so that all records up to
 * a durable revision are on stable storage.
 */
final class SegmentWriter {
  private static final int BUFFER_BYTES = 1 << 18;

  /** The maximum bytes of the records in one batch. A batch with a single record may be larger. */
  private static final int BATCH_BYTES = 1 << 20;

  private static final byte[] EMPTY_PAGE = new byte[4096];

  private final LogFiles files;
  private final LogSettings settings;
  private final SegmentPreallocator preallocator;
  private final SegmentChain chain;

  /**
   * Files with writes that may not be on stable storage; the last file is the file being written.
   */
  private final List<LogFile> unsynced = new ArrayList<>();

  private final ByteBuffer buffer = ByteBuffer.allocateDirect(BUFFER_BYTES);
  private Segment segment;
  private LogFile file;
  private boolean isClosed;

  /** Up to where the blocks of the file were written before; see {@link SegmentPreallocator}. */
  private long filledUpTo = Long.MAX_VALUE;

  private volatile long durable;
  private volatile @Nullable Throwable failure;

  SegmentWriter(
      LogFiles files,
      LogSettings settings,
      SegmentPreallocator preallocator,
      SegmentChain chain,
      LogFile file) {
    this.files = files;
    this.settings = settings;
    this.preallocator = preallocator;
    this.chain = chain;
    this.segment = chain.last();
    this.file = file;
    this.durable = segment.last();
    unsynced.add(file);
  }

  long durable() {
    return durable;
  }

  /** Why the log accepts no more writes, or null. */
  @Nullable Throwable failure() {
    return failure;
  }

  /**
   * Writes records in the thread of the caller if they are short and fit the current segment.
   * Returns whether the records were written.
   */
  synchronized boolean writeIfShort(List<? extends LogRecord> records) throws IOException {
    if (isClosed
        || failure != null
        || fitting(records, 0) < records.size()
        || BatchCodec.batchBytes(RecordListCodec.size(records)) + EMPTY_PAGE.length
            > LogFile.MAX_UNINTERRUPTIBLE_BYTES) {
      return false;
    }
    write(records);
    return true;
  }

  /** Writes records, in as many batches as they need. */
  synchronized void write(List<? extends LogRecord> records) throws IOException {
    requireWorking();
    Invariant.check(
        records.getFirst().previous() == chain.last().last(),
        "the record must follow the last one",
        chain.last().last(),
        records.getFirst().previous());
    try {
      int from = 0;
      while (from < records.size()) {
        int to = fitting(records, from);
        if (to == from) {
          roll(BatchCodec.batchBytes(BatchCodec.recordBytes(records.get(from))));
        } else {
          writeBatch(records.subList(from, to), BatchCodec.KIND_RECORDS);
          from = to;
        }
      }
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
      throw e;
    }
  }

  /**
   * The end of the longest run of records that fits the segment and is not too long for a batch.
   */
  private int fitting(List<? extends LogRecord> records, int from) {
    long capacity = segment.fileBytes() - segment.end() - BatchCodec.HEAD_BYTES;
    long length = 0;
    int to = from;
    while (to < records.size()) {
      length += BatchCodec.recordBytes(records.get(to));
      if (BatchCodec.batchBytes(length) > capacity
          || (to > from
              && (length > BATCH_BYTES || isRun(records.get(to)) || isRun(records.get(from))))) {
        break;
      }
      to++;
    }
    return to;
  }

  /** A run gets a batch of its own, so that it can be written in pieces. */
  private static boolean isRun(LogRecord logged) {
    return logged.writes() instanceof PackedWrites;
  }

  private void writeBatch(List<? extends LogRecord> records, int kind) throws IOException {
    int bytes = Math.toIntExact(BatchCodec.batchBytes(RecordListCodec.size(records)));
    long position = segment.end();
    long nonce = segment.header().nonce();
    if (records.size() == 1
        && records.getFirst() instanceof Commit commit
        && commit.writes() instanceof PackedWrites run) {
      var frame = new BatchCodec.Frame(BatchCodec.mark(nonce, position), durable, commit, run);
      run.logged(LoggedWrites.write(run, frame, segment, file, buffer));
    } else {
      // The memory of a large batch is freed at once, and not by some later garbage collection.
      try (Arena arena = bytes > BUFFER_BYTES ? Arena.ofConfined() : null) {
        ByteBuffer batch = arena == null ? buffer.clear() : arena.allocate(bytes).asByteBuffer();
        BatchCodec.write(batch, nonce, position, durable, kind, records);
        batch.put(EMPTY_PAGE, 0, Math.min(batch.remaining(), padding(position, bytes)));
        file.write(batch.flip(), position);
      }
    }
    long end = position + bytes;
    if (end > filledUpTo && bytes < BUFFER_BYTES / 4 && !records.isEmpty()) {
      // Small commits follow a load: one sync pays for the first write to the next blocks.
      filledUpTo = Math.min(segment.fileBytes(), end + BUFFER_BYTES);
      file.write(ByteBuffer.allocate((int) (filledUpTo - end)), end);
    }
    if (!records.isEmpty()) {
      LogRecord last = records.getLast();
      if (segment.last() == segment.header().base()) {
        segment.noteFirstOfLog(records.getFirst().revision());
      }
      segment.index().note(records.getFirst().previous(), position);
      segment.publish(end, last.revision(), last.timeMs());
      settings.listener().written(records.size(), bytes);
    }
  }

  /**
   * Returns the zeros that fill the page which a batch enters. The kernel would otherwise read that
   * page from the disk before it changes a part of it.
   */
  private int padding(long position, int bytes) {
    long end = position + bytes;
    long pageEnd = Math.ceilDiv(end, EMPTY_PAGE.length) * EMPTY_PAGE.length;
    boolean entersPage = position <= pageEnd - EMPTY_PAGE.length;
    return entersPage && pageEnd <= segment.fileBytes() ? (int) (pageEnd - end) : 0;
  }

  /** Continues in another segment, which has capacity for a batch of {@code bytes}. */
  private void roll(long bytes) throws IOException {
    SegmentHeader old = segment.header();
    SegmentHeader header =
        new SegmentHeader(
            old.identity(),
            old.sequence() + 1,
            settings.nextNonce(),
            segment.last(),
            segment.lastTimeMs(),
            durable,
            old.nonce(),
            segment.end()); // the seal is behind it: nothing has synced that yet
    SegmentPreallocator.Spare spare = preallocator.take(SegmentPreallocator.fileBytes(bytes));
    try (LogFile unnamed = spare.file()) {
      unnamed.write(header.encode(), 0);
      unnamed.force();
    }
    files.rename(spare.name(), SegmentName.of(header));
    files.syncDirectory();
    LogFile next = files.open(SegmentName.of(header));
    unsynced.add(next); // from here on it is closed with the others
    writeBatch(List.of(), BatchCodec.KIND_SEAL);
    segment = new Segment(files, header, spare.bytes(), LogPosition.startOf(header));
    file = next;
    filledUpTo = spare.isFilled() || !settings.syncsBatches() ? Long.MAX_VALUE : 0;
    chain.add(segment);
    // Commits that arrived since the spare file was taken must not wait until the next one is
    // filled.
    settings.listener().capacityAvailable();
    preallocator.prepareLater(0);
  }

  /**
   * Continues in another segment, and syncs and closes the earlier segments. Returns the last
   * revision in those segments.
   */
  long seal() throws IOException {
    long written;
    List<LogFile> forced;
    synchronized (this) {
      requireWorking();
      try {
        roll(0);
      } catch (IOException | RuntimeException | Error e) {
        failure = e;
        throw e;
      }
      preallocator.reuseFrom(segment.header().sequence());
      written = segment.last();
      forced = List.copyOf(unsynced);
    }
    return sync(written, forced);
  }

  /**
   * Syncs what was written, which makes it durable. Returns the newest revision that is on stable
   * storage. A failed sync is not repeated: all later writes and syncs fail.
   */
  long sync() throws IOException {
    long written;
    List<LogFile> forced;
    synchronized (this) {
      requireWorking();
      written = segment.last();
      forced = List.copyOf(unsynced);
    }
    return written == durable ? written : sync(written, forced);
  }

  /** Forces files, oldest first, while other threads may write to the last file. */
  private long sync(long written, List<LogFile> forced) throws IOException {
    long startedNanos = System.nanoTime();
    List<LogFile> sealed = forced.subList(0, forced.size() - 1);
    try {
      for (LogFile open : forced) {
        open.force();
      }
      for (LogFile open : sealed) {
        open.close();
      }
    } catch (IOException | RuntimeException | Error e) {
      failure = e;
      throw e;
    }
    synchronized (this) {
      unsynced.removeAll(sealed);
      durable = written;
    }
    settings.listener().synced(System.nanoTime() - startedNanos);
    return written;
  }

  private void requireWorking() throws IOException {
    if (isClosed) {
      throw StoreErrors.unavailable("The commit log has been closed. Try again later.");
    }
    Throwable cause = failure;
    if (cause != null) {
      throw new IOException(
          "The commit log takes no writes after an earlier failure: " + cause.getMessage(), cause);
    }
  }

  /**
   * Syncs, records the synced revision in the file, and closes the file. The recorded revision lets
   * the next start detect damage up to the very end of the log.
   */
  synchronized void close() throws IOException {
    try {
      if (failure == null) {
        long before = durable;
        sync();
        boolean hasNews = durable > before || segment.end() > SegmentHeader.BYTES;
        if (hasNews && segment.fileBytes() - segment.end() >= 2 * BatchCodec.HEAD_BYTES) {
          writeBatch(List.of(), BatchCodec.KIND_RECORDS);
          file.force();
        }
      }
    } finally {
      isClosed = true;
      closeFiles();
    }
  }

  /** Closes every file, even if closing some files fails because of a failed disk. */
  private void closeFiles() throws IOException {
    if (!unsynced.isEmpty()) {
      try (LogFile _ = unsynced.removeLast()) {
        closeFiles();
      }
    }
  }
}
