package io.varve.log.codec;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.SortedWrites;
import io.varve.model.Revision;
import io.varve.model.StoreErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a batch: the records that were written in one go. Integers are big-endian.
 *
 * <pre>
 * | mark, 8 bytes | CRC32C, 4 | bytes of the records, 4 | synced, 8 | records, 4 | kind, 4
 * | each record: length, 4 | revision, 8 | record of LogRecordCodec |
 * zeros up to a multiple of 8 bytes, where the next batch begins
 *
 * mark    nonce of the segment + position of the batch * 9E3779B97F4A7C15 (modulo 2^64)
 * CRC32C  of the mark, of what lies between the CRC and the padding, in this order
 * synced  the newest revision that was on stable storage when the batch was written
 * kind    0 records   1 the segment ends here, and another one follows
 * </pre>
 *
 * <p>The mark invalidates a batch that belongs to another segment, to an earlier use of the file,
 * or to another position. The mark also lets recovery find the batches that follow a damaged batch.
 * Clients choose the stored values, but because they do not know the nonce, no value looks like a
 * batch.
 */
public final class BatchCodec {
  public static final int HEAD_BYTES = 32;
  public static final int ALIGNMENT = 8;
  static final int RECORD_HEAD_BYTES = Integer.BYTES + Long.BYTES;

  public static final int KIND_RECORDS = 0;
  public static final int KIND_SEAL = 1;

  private static final long MARK_STEP = 0x9E3779B97F4A7C15L;
  private static final int CRC_POSITION = 8;
  private static final int LENGTH_POSITION = 12;
  private static final int SYNCED_POSITION = 16;
  private static final int COUNT_POSITION = 24;
  private static final int KIND_POSITION = 28;

  private BatchCodec() {}

  public static long mark(long nonce, long position) {
    return nonce + position * MARK_STEP;
  }

  /** The nonce of the segment that has {@code mark} at {@code position}. */
  public static long nonce(long mark, long position) {
    return mark - position * MARK_STEP;
  }

  public static int recordBytes(LogRecord logged) {
    return RECORD_HEAD_BYTES + LogRecordCodec.size(logged);
  }

  /**
   * Returns the bytes that a batch takes in a file if the records of the batch take {@code length}
   * bytes.
   */
  public static long batchBytes(long length) {
    return (HEAD_BYTES + length + ALIGNMENT - 1) & -ALIGNMENT;
  }

  /**
   * Writes a batch from the position of {@code target} on, padding included.
   *
   * @param position where it will be in the file
   */
  public static void write(
      ByteBuffer target,
      long nonce,
      long position,
      long synced,
      int kind,
      List<? extends LogRecord> records) {
    int start = target.position();
    target.position(start + HEAD_BYTES);
    for (int i = 0; i < records.size(); i++) {
      write(target, records.get(i));
    }
    close(target, start, nonce, position, synced, kind, records.size());
  }

  /** Writes one record as it is in a batch. */
  static void write(ByteBuffer target, LogRecord logged) {
    int start = target.position();
    target.putInt(0).putLong(logged.revision());
    LogRecordCodec.write(target, logged);
    target.putInt(start, target.position() - start - RECORD_HEAD_BYTES);
  }

  /** Writes the head and the padding of a batch whose records end at the position. */
  public static void close(
      ByteBuffer target, int start, long nonce, long position, long synced, int kind, int count) {
    int length = target.position() - start - HEAD_BYTES;
    while ((target.position() - start) % ALIGNMENT != 0) {
      target.put((byte) 0);
    }
    writeHead(target.slice(start, HEAD_BYTES), mark(nonce, position), length, synced, kind, count);
    target.putInt(start + CRC_POSITION, crc(target, start, length));
  }

  private static void writeHead(
      ByteBuffer head, long mark, int length, long synced, int kind, int count) {
    head.putLong(0, mark).putInt(LENGTH_POSITION, length).putLong(SYNCED_POSITION, synced);
    head.putInt(COUNT_POSITION, count).putInt(KIND_POSITION, kind);
  }

  /**
   * A batch of one commit without the operations of its run, which are written in pieces between
   * the {@link #head} and the {@link #tail}. Used by one thread.
   */
  public static final class Frame {
    private final ByteBuffer bytes;
    private final CRC32C crc;
    private final int headBytes;
    private final int tailBytes;

    /** Creates the frame of a commit whose writes are {@code run}. */
    public Frame(long mark, long synced, Commit commit, PackedWrites run) {
      int length = recordBytes(commit);
      bytes =
          ByteBuffer.allocate(Math.toIntExact(batchBytes(length) - run.summary().encodedBytes()));
      writeHead(bytes, mark, length, synced, KIND_RECORDS, 1);
      bytes.position(HEAD_BYTES).putInt(length - RECORD_HEAD_BYTES).putLong(commit.revision());
      LogRecordCodec.writeHead(bytes, commit);
      headBytes = bytes.position();
      LogRecordCodec.writeTail(bytes, commit);
      tailBytes = bytes.position() - headBytes;
      crc = beginCrc(bytes, 0, headBytes - HEAD_BYTES);
    }

    public int headBytes() {
      return headBytes;
    }

    /** Takes account of the next operations. */
    public void add(ByteBuffer operations) {
      crc.update(operations.duplicate());
    }

    /** The bytes after the operations, with the padding. */
    public ByteBuffer tail() {
      return bytes.slice(headBytes, bytes.capacity() - headBytes);
    }

    /** The bytes before the operations. Called once, after all operations were added. */
    public ByteBuffer head() {
      crc.update(bytes.slice(headBytes, tailBytes));
      return bytes.putInt(CRC_POSITION, (int) crc.getValue()).slice(0, headBytes);
    }
  }

  /**
   * Returns the length in bytes of the records of the batch whose head is at {@code start}. The
   * length is not validated.
   */
  public static int length(ByteBuffer bytes, int start) {
    return bytes.getInt(start + LENGTH_POSITION);
  }

  /** The batch that begins at the start of {@code bytes}, or null if its checksum is wrong. */
  public static @Nullable RecordBatch read(ByteBuffer bytes, long position) {
    int length = length(bytes, 0);
    return bytes.getInt(CRC_POSITION) == crc(bytes, 0, length)
        ? batchOf(bytes, position, length)
        : null;
  }

  private static RecordBatch batchOf(ByteBuffer bytes, long position, int keptBytes) {
    return new RecordBatch(
        position,
        position + batchBytes(length(bytes, 0)),
        bytes.getLong(SYNCED_POSITION),
        bytes.getInt(COUNT_POSITION),
        bytes.getInt(KIND_POSITION),
        bytes.slice(HEAD_BYTES, keptBytes));
  }

  /** Whether the batch with this head has one record, and is better read with {@link #readCut}. */
  public static boolean isLarge(ByteBuffer head) {
    return length(head, 0) > SortedWrites.LARGE_BYTES && head.getInt(COUNT_POSITION) == 1;
  }

  /** Reads like {@link #read}, but keeps only the head of the batch's one record. */
  public static @Nullable RecordBatch readCut(InputStream batch, long position) throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(batch.readNBytes(HEAD_BYTES + RecordStreams.HEAD_BYTES));
    CRC32C crc = beginCrc(bytes, 0, RecordStreams.HEAD_BYTES);
    batch.transferTo(new CheckedOutputStream(OutputStream.nullOutputStream(), crc));
    bytes.putInt(HEAD_BYTES, RecordStreams.HEAD_BYTES - RECORD_HEAD_BYTES);
    return bytes.getInt(CRC_POSITION) == (int) crc.getValue()
        ? batchOf(bytes, position, RecordStreams.HEAD_BYTES)
        : null;
  }

  private static int crc(ByteBuffer bytes, int start, int length) {
    return (int) beginCrc(bytes, start, length).getValue();
  }

  private static CRC32C beginCrc(ByteBuffer bytes, int start, int length) {
    CRC32C crc = new CRC32C();
    crc.update(bytes.slice(start, CRC_POSITION));
    crc.update(bytes.slice(start + LENGTH_POSITION, HEAD_BYTES - LENGTH_POSITION + length));
    return crc;
  }

  /**
   * A record of which only the head is decoded.
   *
   * @param bytes the record as it is in a batch; valid until the reader of that batch is used again
   */
  public record RawRecord(LogRecordCodec.Head head, ByteBuffer bytes) {}

  /** Reads the records of a batch, one after the other. */
  public static final class Records {
    private final ByteBuffer bytes;

    public Records(RecordBatch batch) {
      this(batch.records().duplicate());
    }

    /**
     * Creates a reader of {@code bytes}, which must contain only records as {@link #write} wrote
     * them.
     */
    public Records(ByteBuffer bytes) {
      this.bytes = bytes;
    }

    public boolean hasNext() {
      return bytes.hasRemaining();
    }

    /**
     * Returns the next record. Throws {@code STORAGE_CORRUPTED} if the bytes are not a valid
     * record.
     */
    public LogRecord next() {
      ByteBuffer logged = slice();
      return LogRecordCodec.read(logged.getLong(), logged);
    }

    /** The next record, of which only the head is decoded. Throws as {@link #next} does. */
    public RawRecord nextRaw() {
      int start = bytes.position();
      return new RawRecord(nextHead(), bytes.slice(start, bytes.position() - start));
    }

    /** The head of the next record; skips the rest. Throws as {@link #next} does. */
    public LogRecordCodec.Head nextHead() {
      ByteBuffer logged = slice();
      long revision = logged.getLong();
      try {
        return LogRecordCodec.head(revision, logged);
      } catch (BufferUnderflowException e) {
        throw LogRecordCodec.corrupted(revision, "is truncated", e);
      }
    }

    /** Returns the revision of the next record, without advancing to the record after it. */
    public long peekRevision() {
      return bytes.getLong(bytes.position() + Integer.BYTES);
    }

    /** Skips the next record, and returns its revision. Throws as {@link #next} does. */
    @CanIgnoreReturnValue
    public long skip() {
      return slice().getLong();
    }

    private ByteBuffer slice() {
      int start = bytes.position();
      int length = bytes.remaining() < RECORD_HEAD_BYTES ? -1 : bytes.getInt();
      if (length < 0 || length > bytes.remaining() - Long.BYTES) {
        throw StoreErrors.corrupted("a log record has the invalid length " + length + ".", null);
      }
      ByteBuffer logged = bytes.slice(start + Integer.BYTES, Long.BYTES + length);
      bytes.position(start + RECORD_HEAD_BYTES + length);
      if (logged.getLong(0) < 1 || logged.getLong(0) > Revision.MAX_VALUE) {
        throw LogRecordCodec.corrupted(
            logged.getLong(0), "has a revision that is out of range", null);
      }
      return logged;
    }
  }
}
