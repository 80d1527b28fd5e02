package io.varve.log.segment;

import io.varve.log.Commit;
import io.varve.log.LogErrors;
import io.varve.log.SortedWrites;
import io.varve.log.codec.BatchCodec;
import io.varve.log.codec.PackedWrites;
import io.varve.log.codec.PackedWrites.PageReader;
import io.varve.log.codec.RecordStreams;
import io.varve.log.codec.WritePages;
import io.varve.log.file.LogFile;
import io.varve.model.Key;
import io.varve.model.StoreErrors;
import io.varve.model.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A run that is read from its segment. The heap has only the summary, and the first key and the
 * checksum of each block. Reads throw {@code STORAGE_IO} and {@code STORAGE_CORRUPTED}, and {@code
 * STORE_UNAVAILABLE} once the segment is trimmed.
 */
final class LoggedWrites extends SortedWrites {
  private static final int BLOCK_OVERHEAD_BYTES = 96;

  private record Block(Key firstKey, int firstIndex, long position, int bytes, int crc) {}

  private final Segment segment;
  private final Summary summary;
  private final List<Block> blocks;
  private final long heapBytes;
  private final AtomicLong blocksRead = new AtomicLong();

  private LoggedWrites(Segment segment, Summary summary, List<Block> blocks) {
    this.segment = segment;
    this.summary = summary;
    this.blocks = List.copyOf(blocks);
    this.heapBytes =
        summary.filter().heapBytes()
            + blocks.stream()
                .mapToLong(block -> BLOCK_OVERHEAD_BYTES + block.firstKey.length())
                .sum();
  }

  /** Writes the batch of a run at the end of a segment, through a buffer of any size. */
  static LoggedWrites write(
      PackedWrites run, BatchCodec.Frame frame, Segment segment, LogFile file, ByteBuffer buffer)
      throws IOException {
    List<Block> blocks = new ArrayList<>();
    var out = new Output(file, buffer.clear(), segment.end());
    try {
      out.add(ByteBuffer.allocate(frame.headBytes())); // the head has the checksum, and comes last
      run.forEachBlock(
          (block, first) -> {
            Key key = run.reader().key(first);
            blocks.add(new Block(key, first, out.position(), block.remaining(), crc(block)));
            frame.add(block);
            out.add(block);
          });
      out.add(frame.tail());
      if (out.written == segment.end()) {
        buffer.put(0, frame.head(), 0, frame.headBytes());
        out.drain();
      } else {
        out.drain();
        file.write(frame.head(), segment.end());
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return new LoggedWrites(segment, run.summary(), blocks);
  }

  /** Finds the blocks of a run that a segment already has. */
  static final class Finder implements Consumer<RecordStreams.Block> {
    private final Segment segment;
    private final long recordPosition;
    private final List<Block> blocks = new ArrayList<>();
    private PackedWrites.@Nullable Summarizer summary;
    private @Nullable Key last;
    private int count;
    private boolean isSorted = true;

    Finder(Segment segment, long recordPosition) {
      this.segment = segment;
      this.recordPosition = recordPosition;
    }

    @Override
    public void accept(RecordStreams.Block block) {
      PageReader writes = block.writes();
      Key first = writes.key(0);
      for (int i = 0; i < writes.addresses().length; i++) {
        Key key = writes.key(i);
        isSorted &= last == null || last.compareTo(key) < 0;
        last = key;
      }
      if (!isSorted) {
        return;
      }
      ByteBuffer bytes = ByteBuffer.wrap(writes.pages().page(0));
      blocks.add(
          new Block(first, count, recordPosition + block.offset(), bytes.limit(), crc(bytes)));
      count += writes.addresses().length;
      summary = summary == null ? new PackedWrites.Summarizer(block.total()) : summary;
      summary.add(writes);
    }

    /** Returns a commit with the run; null if there were no writes, or their keys did not rise. */
    @Nullable Commit addTo(Commit rest) {
      return summary == null || !isSorted
          ? null
          : rest.with(new LoggedWrites(segment, summary.finish(), blocks));
    }
  }

  private static final class Output {
    private final LogFile file;
    private final ByteBuffer buffer;
    private long written;

    Output(LogFile file, ByteBuffer buffer, long position) {
      this.file = file;
      this.buffer = buffer;
      this.written = position;
    }

    long position() {
      return written + buffer.position();
    }

    void add(ByteBuffer bytes) {
      while (bytes.remaining() > buffer.remaining()) {
        int fitting = buffer.remaining();
        buffer.put(bytes.slice(bytes.position(), fitting));
        bytes.position(bytes.position() + fitting);
        drain();
      }
      buffer.put(bytes);
    }

    void drain() {
      long end = position();
      try {
        file.write(buffer.flip(), written);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      buffer.clear();
      written = end;
    }
  }

  private static int crc(ByteBuffer bytes) {
    var crc = new CRC32C();
    crc.update(bytes.duplicate());
    return (int) crc.getValue();
  }

  @Override
  public Summary summary() {
    return summary;
  }

  @Override
  public long heapBytes() {
    return heapBytes;
  }

  @Override
  public SortedWrites inLog() {
    return this;
  }

  @Override
  public boolean isInLog() {
    return true;
  }

  @Override
  public double timesRead() {
    return (double) blocksRead.get() / blocks.size();
  }

  @Override
  public Reader reader() {
    return new BlockReader();
  }

  /** Keeps the block that it has read last. */
  private final class BlockReader implements Reader {
    private PageReader writes = new PageReader(new WritePages(), new long[0]);
    private int firstIndex;

    @Override
    public Key key(int index) {
      moveTo(index);
      return writes.key(index - firstIndex);
    }

    @Override
    public @Nullable Value value(int index) {
      moveTo(index);
      return writes.value(index - firstIndex);
    }

    @Override
    public int ceiling(Key key) {
      moveTo(blocks.get(lastBlock(block -> block.firstKey.compareTo(key) <= 0)).firstIndex);
      return firstIndex + writes.ceiling(key);
    }

    private void moveTo(int index) {
      if (index < firstIndex || index >= firstIndex + writes.addresses().length) {
        Objects.checkIndex(index, size());
        int number = lastBlock(block -> block.firstIndex <= index);
        int end = number + 1 < blocks.size() ? blocks.get(number + 1).firstIndex : size();
        var page = WritePages.of(read(blocks.get(number)));
        firstIndex = blocks.get(number).firstIndex;
        long[] addresses = new long[end - firstIndex];
        for (int i = 1; i < addresses.length; i++) {
          addresses[i] = page.end(addresses[i - 1]);
        }
        writes = new PageReader(page, addresses);
      }
    }
  }

  /** Returns the number of the last block that passes a test which no later block passes, or 0. */
  private int lastBlock(Predicate<Block> test) {
    int low = 0;
    for (int high = blocks.size() - 1; low < high; ) {
      int middle = (low + high + 1) >>> 1;
      if (test.test(blocks.get(middle))) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  private byte[] read(Block block) {
    blocksRead.incrementAndGet();
    ByteBuffer bytes = ByteBuffer.allocate(block.bytes);
    try {
      LogFile file = segment.pin();
      if (file == null) {
        throw StoreErrors.unavailable("The log was trimmed during this read. Try again.");
      }
      try {
        file.read(bytes, block.position);
      } finally {
        var _ = segment.unpin(); // the next trim removes the file if it was trimmed meanwhile
      }
    } catch (IOException e) {
      throw LogErrors.of("read segment " + segment.name() + " of the log", e);
    }
    if (crc(bytes.clear()) != block.crc) {
      segment.noteDamage();
      throw StoreErrors.corrupted(
          "segment %s of the log has a wrong checksum at position %s."
              .formatted(segment.name(), block.position),
          null);
    }
    return bytes.array();
  }
}
