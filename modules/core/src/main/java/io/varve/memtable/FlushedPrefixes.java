package io.varve.memtable;

import io.varve.log.LogRecord;
import io.varve.log.Write;
import io.varve.model.KeyRange;
import io.varve.model.capacity.HeapShare;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/**
 * Remembers which key prefixes the flushed records have written, so that a reader of the log can
 * skip the records of other ranges. The information is not persisted, so it is empty after each
 * start. Thread-safe for one writer.
 *
 * <p>Each block of records has a Bloom filter of 64 bits for each length of a prefix. The filters
 * of long prefixes fill up where keys are random, but the filters of short prefixes still tell the
 * ranges apart.
 */
public final class FlushedPrefixes {
  private static final int PREFIX_BYTES = 24;
  private static final int BLOCK_WRITES = 256;

  /**
   * The maximum number of blocks. Each block takes 256 bytes of heap, and 4 MB of blocks cover four
   * million single puts.
   */
  private static final int MAX_BLOCKS = HeapShare.of(128 * 256, 1 << 14);

  private static final long HASH_FACTOR = 0x9E3779B97F4A7C15L;
  private static final int HASH_SHIFT = Long.SIZE - 6;

  /** Oldest first; replaced as a whole. */
  private volatile List<Block> blocks = List.of();

  /** The records above revision {@code after} and up to {@code upTo}. */
  public record Span(long after, long upTo) {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Block(long after, long upTo, long[] filters) {}

  /** Adds the records of a memtable, which follow the records that were added before. */
  void add(MemTable flushed) {
    List<Block> all = new ArrayList<>(blocks);
    AppendOnlyList<LogRecord> records = flushed.records();
    int next = 0;
    while (next < records.size()) {
      long after = records.get(next).previous();
      long[] filters = new long[PREFIX_BYTES];
      int writes = 0;
      while (next < records.size() && writes < BLOCK_WRITES) {
        LogRecord logged = records.get(next++);
        add(logged, filters);
        writes += Math.max(1, logged.writes().size());
      }
      all.add(new Block(after, records.get(next - 1).revision(), filters));
    }
    blocks = List.copyOf(all.subList(Math.max(0, all.size() - MAX_BLOCKS), all.size()));
  }

  private static void add(LogRecord logged, long[] filters) {
    for (Write write : logged.writes()) {
      add(write.key().array(), filters);
    }
    for (KeyRange deleted : logged.deletedRanges()) {
      byte[] prefix = commonPrefix(deleted);
      add(prefix, filters);
      Arrays.fill(filters, prefix.length, PREFIX_BYTES, -1L);
    }
  }

  private static void add(byte[] key, long[] filters) {
    long hash = 1;
    for (int i = 0; i < Math.min(key.length, PREFIX_BYTES); i++) {
      hash = (hash + key[i]) * HASH_FACTOR;
      filters[i] |= 1L << (hash >>> HASH_SHIFT);
    }
  }

  /**
   * Returns spans of records that have certainly not written or deleted a key of {@code range},
   * oldest first. Only spans that end above {@code since} are included.
   */
  public Deque<Span> without(KeyRange range, long since) {
    long[] wanted = new long[PREFIX_BYTES];
    add(commonPrefix(range), wanted);
    Deque<Span> spans = new ArrayDeque<>();
    for (Block block : blocks.reversed()) {
      if (block.upTo() <= since) {
        break;
      } else if (!mayContain(block.filters(), wanted)) {
        boolean joins = !spans.isEmpty() && spans.getFirst().after() == block.upTo();
        spans.addFirst(new Span(block.after(), joins ? spans.removeFirst().upTo() : block.upTo()));
      }
    }
    return spans;
  }

  private static boolean mayContain(long[] filters, long[] wanted) {
    for (int i = 0; i < PREFIX_BYTES && wanted[i] != 0; i++) {
      if ((filters[i] & wanted[i]) == 0) {
        return false;
      }
    }
    return true;
  }

  /** Returns bytes that every key of {@code range} begins with, at most {@link #PREFIX_BYTES}. */
  private static byte[] commonPrefix(KeyRange range) {
    if (range.start() == null || range.end() == null || range.isEmpty()) {
      return new byte[0];
    }
    byte[] start = range.start().array();
    byte[] end = range.end().array();
    int length = Arrays.mismatch(start, end);
    // The range of the prefix "a/" ends before "a0".
    if (length < start.length
        && length == end.length - 1
        && (byte) (start[length] + 1) == end[length]) {
      length++;
    }
    return Arrays.copyOf(start, Math.min(length, PREFIX_BYTES));
  }
}
