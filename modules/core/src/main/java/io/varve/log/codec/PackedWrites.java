package io.varve.log.codec;

import io.varve.log.KeyFilter;
import io.varve.log.SortedWrites;
import io.varve.log.Write;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.ObjIntConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A run in the heap. Only the addresses of its writes are sorted, so the run shares the pages of
 * the transaction that made it, and a commit needs the heap for its data only once.
 */
public final class PackedWrites extends SortedWrites {
  private static final int BLOCK_BYTES = 16 << 10;

  private final PageReader writes;
  private final Summary summary;
  private volatile @Nullable SortedWrites inLog;

  /** Reads the writes that have these addresses, which are in the order of their keys. */
  @SuppressWarnings("ArrayRecordComponent") // never changed or compared
  public record PageReader(WritePages pages, long[] addresses) implements Reader {
    @Override
    public Key key(int index) {
      return pages.key(addresses[index]);
    }

    @Override
    public @Nullable Value value(int index) {
      return pages.value(addresses[index]);
    }

    @Override
    public int ceiling(Key key) {
      int low = 0;
      for (int high = addresses.length; low < high; ) {
        int middle = (low + high) >>> 1;
        if (pages.compare(addresses[middle], key) < 0) {
          low = middle + 1;
        } else {
          high = middle;
        }
      }
      return low;
    }
  }

  private PackedWrites(PageReader writes) {
    this.writes = writes;
    var summarizer = new Summarizer(writes.addresses.length);
    summarizer.add(writes);
    this.summary = summarizer.finish();
  }

  /** Returns the run of the writes at these addresses, whose keys must rise, or an empty list. */
  public static List<Write> of(WritePages pages, long[] addresses) {
    return addresses.length == 0
        ? List.of()
        : new PackedWrites(new PageReader(pages.copy(), addresses));
  }

  /** Makes the summary of a run from its writes, in order. Used by one thread. */
  public static final class Summarizer {
    private final int size;
    private final KeyFilter filter;
    private long bytes;
    private int encodedBytes;
    private int deletes;
    private long firstExpiryMs = Long.MAX_VALUE;
    private @Nullable KeyRange keys;
    private @Nullable KeyRange deleted;

    public Summarizer(int size) {
      this.size = size;
      this.filter = new KeyFilter(size);
    }

    /** Adds the next writes, of which there must be at least one. */
    public void add(PageReader writes) {
      WritePages pages = writes.pages;
      int firstDelete = -1;
      int lastDelete = -1;
      for (int i = 0; i < writes.addresses.length; i++) {
        long address = writes.addresses[i];
        int keyStart = pages.keyStart(address);
        int keyEnd = pages.keyEnd(address);
        filter.add(Key.fingerprint(pages.page(address), keyStart, keyEnd));
        ByteBuffer row = pages.row(address);
        encodedBytes = Math.addExact(encodedBytes, row.limit() - (int) address);
        if (VersionValueCodec.isTombstone(row)) {
          deletes++;
          firstDelete = firstDelete < 0 ? i : firstDelete;
          lastDelete = i;
        }
        long expiresAtMs = VersionValueCodec.skipToUserBytes(row);
        firstExpiryMs =
            Math.min(firstExpiryMs, expiresAtMs == Value.NEVER ? Long.MAX_VALUE : expiresAtMs);
        bytes += keyEnd - keyStart + row.remaining();
      }
      keys = extend(keys, writes, 0, writes.addresses.length - 1);
      deleted = firstDelete < 0 ? deleted : extend(deleted, writes, firstDelete, lastDelete);
    }

    private static KeyRange extend(@Nullable KeyRange before, Reader writes, int first, int last) {
      return new KeyRange(
          before == null ? writes.key(first) : before.start(), writes.key(last).successor());
    }

    public Summary finish() {
      return new Summary(
          size,
          bytes,
          encodedBytes,
          Objects.requireNonNull(keys),
          filter,
          deletes,
          deleted,
          firstExpiryMs);
    }
  }

  @Override
  public Summary summary() {
    return summary;
  }

  @Override
  public Reader reader() {
    return writes;
  }

  @Override
  public long heapBytes() {
    return writes.pages.heapBytes() + (long) Long.BYTES * size() + summary.filter().heapBytes();
  }

  @Override
  public @Nullable SortedWrites inLog() {
    return inLog;
  }

  /** Notes where the log has stored this run. */
  public void logged(SortedWrites copy) {
    inLog = copy;
  }

  /** Returns these writes without the deletes of some keys, which are tested in rising order. */
  public List<Write> withoutDeletes(Predicate<Key> isDropped) {
    WritePages pages = writes.pages;
    return summary.deletes() == 0
        ? this
        : of(
            pages,
            Arrays.stream(writes.addresses)
                .filter(
                    at ->
                        !VersionValueCodec.isTombstone(pages.row(at))
                            || !isDropped.test(pages.key(at)))
                .toArray());
  }

  /** Returns these writes together with a few writes of other keys. */
  public List<Write> plus(List<Write> others) {
    WritePages pages = writes.pages.copy();
    long[] all = new long[size() + others.size()];
    int copied = 0;
    int added = 0;
    for (Write other : others.stream().sorted(Write.BY_KEY).toList()) {
      int below = writes.ceiling(other.key());
      System.arraycopy(writes.addresses, copied, all, copied + added, below - copied);
      all[below + added++] = pages.add(other.key(), other.value());
      copied = below;
    }
    System.arraycopy(writes.addresses, copied, all, copied + added, size() - copied);
    return of(pages, all);
  }

  /**
   * Passes on the encoded writes in order, in <em>blocks</em> of whole writes, each with the index
   * of its first write. A block is valid only during the call.
   */
  public void forEachBlock(ObjIntConsumer<ByteBuffer> action) {
    ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES);
    int first = 0;
    for (int i = 0; i < size(); i++) {
      long address = writes.addresses[i];
      int length = writes.pages.end(address) - (int) address;
      if (length > block.remaining() && first < i) {
        action.accept(block.flip(), first);
        block.clear();
        first = i;
      }
      if (length > BLOCK_BYTES) {
        action.accept(ByteBuffer.wrap(writes.pages.page(address), (int) address, length), first++);
      } else {
        block.put(writes.pages.page(address), (int) address, length);
      }
    }
    if (first < size()) {
      action.accept(block.flip(), first);
    }
  }
}
