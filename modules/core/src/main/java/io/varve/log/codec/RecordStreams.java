package io.varve.log.codec;

import io.varve.log.Commit;
import io.varve.log.LogRecord;
import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.log.codec.PackedWrites.PageReader;
import io.varve.model.StoreErrors;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/**
 * Encodes and decodes records like {@link RecordListCodec}, but as streams, so that the bytes of a
 * large commit are never in the heap all at once. Decoding throws {@code STORAGE_CORRUPTED}.
 */
public final class RecordStreams {
  /** The bytes at the start of a record that have its length and its head. */
  public static final int HEAD_BYTES = 32;

  private static final int BLOCK_BYTES = 16 << 10;

  private RecordStreams() {}

  /**
   * Consecutive writes of a commit.
   *
   * @param offset where their bytes begin in the record
   * @param writes the writes, in one page
   * @param total the number of writes in the commit
   */
  public record Block(int offset, PageReader writes, int total) {}

  /** Returns the bytes of the records. */
  public static InputStream encode(List<? extends LogRecord> records) {
    return new Encoder(records.iterator());
  }

  /** Returns the bytes of a record, from its first {@link #HEAD_BYTES}. */
  public static long length(ByteBuffer head) {
    return BatchCodec.RECORD_HEAD_BYTES + Integer.toUnsignedLong(head.getInt(0));
  }

  /** Decodes the first {@link #HEAD_BYTES} of a record. */
  public static LogRecordCodec.Head head(ByteBuffer head) {
    return LogRecordCodec.head(
        head.getLong(Integer.BYTES), head.duplicate().position(BatchCodec.RECORD_HEAD_BYTES));
  }

  /** Reads the record with this {@link #head} and {@link #length} into the heap. */
  public static LogRecord read(InputStream source, LogRecordCodec.Head head, int length)
      throws IOException {
    if (length <= SortedWrites.LARGE_BYTES || !head.isCommit()) {
      return RecordListCodec.read(ByteBuffer.wrap(source.readNBytes(length))).getFirst();
    }
    RunBuilder run = new RunBuilder();
    Consumer<Block> sink =
        block -> {
          for (int i = 0; i < block.writes.addresses().length; i++) {
            run.add(new Write(block.writes.key(i), block.writes.value(i)));
          }
        };
    return readInBlocks(source, head, length, sink).with(run.build());
  }

  /**
   * Passes the writes of a commit to {@code sink} in order, and returns the commit without them.
   */
  public static Commit readInBlocks(
      InputStream source, LogRecordCodec.Head head, int length, Consumer<Block> sink)
      throws IOException {
    Copier in = new Copier(source, length);
    in.copy(BatchCodec.RECORD_HEAD_BYTES + 1 + Long.BYTES);
    var _ = in.number();
    in.fields(LogRecordCodec.isAttributed(head.kind()) ? 5 : 3);
    in.fields(LogRecordCodec.deletesRanges(head.kind()) ? 2 * in.number() : 0);
    byte[] before = in.take();
    int total = Math.toIntExact(in.number());
    var _ = in.take();
    for (int left = total; left > 0; ) {
      int offset = length - in.left;
      LongStream.Builder addresses = LongStream.builder();
      for (; left > 0 && length - in.left - offset < BLOCK_BYTES; left--) {
        addresses.add(length - in.left - offset);
        in.fields(2);
      }
      var writes = new PageReader(WritePages.of(in.take()), addresses.build().toArray());
      sink.accept(new Block(offset, writes, total));
    }
    in.copy(in.left);
    byte[] after = in.take();
    ByteBuffer rest = ByteBuffer.allocate(before.length + 1 + after.length);
    rest.put(before).put((byte) 0).put(after).position(BatchCodec.RECORD_HEAD_BYTES);
    return (Commit) LogRecordCodec.read(head.revision(), rest);
  }

  /** Collects the fields of a record as they are. Reads nothing beyond the record. */
  private static final class Copier {
    private final InputStream source;
    private final ByteArrayOutputStream copied = new ByteArrayOutputStream();
    private final ByteBuffer window = ByteBuffer.allocate(BLOCK_BYTES).limit(0);
    private int left;

    Copier(InputStream source, int length) {
      this.source = source;
      this.left = length;
    }

    /** Copies fields that begin with their lengths. */
    void fields(long count) throws IOException {
      for (long i = 0; i < count; i++) {
        copy(number());
      }
    }

    long number() throws IOException {
      long value = 0;
      for (int shift = 0; ; shift += 7) {
        copy(1);
        byte group = window.get(window.position() - 1);
        value |= (group & 0x7FL) << shift;
        if (group >= 0) {
          return value;
        }
      }
    }

    void copy(long bytes) throws IOException {
      for (long missing = bytes; missing > 0; ) {
        if (!window.hasRemaining()) {
          window.clear().limit(source.readNBytes(window.array(), 0, Math.min(left, BLOCK_BYTES)));
        }
        int count = (int) Math.min(missing, window.remaining());
        if (count == 0) {
          throw StoreErrors.corrupted("a log record is truncated.", null);
        }
        copied.write(window.array(), window.position(), count);
        window.position(window.position() + count);
        missing -= count;
        left -= count;
      }
    }

    /** Returns the bytes that were copied since the last call. */
    byte[] take() {
      byte[] bytes = copied.toByteArray();
      copied.reset();
      return bytes;
    }
  }

  /** Encodes a small record at once, and a large commit write by write. */
  private static final class Encoder extends InputStream {
    private final Iterator<? extends LogRecord> records;
    private Iterator<Write> writes = Collections.emptyIterator();
    private ByteBuffer piece = ByteBuffer.allocate(0);
    private ByteBuffer tail = ByteBuffer.allocate(0);

    Encoder(Iterator<? extends LogRecord> records) {
      this.records = records;
    }

    @Override
    public int read() {
      return hasMore() ? piece.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) {
      Objects.checkFromIndexSize(offset, length, target.length);
      int count = 0;
      while (count < length && hasMore()) {
        int more = Math.min(length - count, piece.remaining());
        piece.get(target, offset + count, more);
        count += more;
      }
      return count == 0 && length > 0 ? -1 : count;
    }

    private boolean hasMore() {
      if (piece.hasRemaining()) {
        return true;
      }
      if (writes.hasNext()) {
        Write write = writes.next();
        piece = ByteBuffer.allocate(LogRecordCodec.operationSize(write.key(), write.value()));
        LogRecordCodec.writeOperation(piece, write.key(), write.value());
        piece.flip();
      } else if (tail.hasRemaining()) {
        piece = tail;
      } else if (records.hasNext()) {
        begin(records.next());
      }
      return piece.hasRemaining();
    }

    private void begin(LogRecord logged) {
      int bytes = BatchCodec.recordBytes(logged);
      if (bytes <= SortedWrites.LARGE_BYTES || !(logged instanceof Commit commit)) {
        piece = ByteBuffer.allocate(bytes);
        BatchCodec.write(piece, logged);
        piece.flip();
        return;
      }
      ByteBuffer frame =
          ByteBuffer.allocate(BatchCodec.recordBytes(commit.with(List.of())) + Integer.BYTES);
      frame.putInt(bytes - BatchCodec.RECORD_HEAD_BYTES).putLong(commit.revision());
      LogRecordCodec.writeHead(frame, commit);
      piece = frame.slice(0, frame.position());
      LogRecordCodec.writeTail(frame, commit);
      tail = frame.flip().position(piece.limit());
      writes = commit.writes().iterator();
    }
  }
}
