package io.varve.log.codec;

import io.varve.log.SortedWrites;
import io.varve.log.Write;
import java.util.Arrays;
import java.util.List;

/**
 * Collects the writes of a commit as they arrive, and keeps their order, so that the commit's
 * record keeps its bytes. Used by one thread.
 */
public final class RunBuilder {
  private final WritePages pages = new WritePages();
  private long[] addresses = new long[SortedWrites.MIN_WRITES];
  private int count;
  private boolean isSorted = true;

  public void add(Write write) {
    if (count == addresses.length) {
      addresses = Arrays.copyOf(addresses, 2 * count);
    }
    isSorted = isSorted && (count == 0 || pages.compare(addresses[count - 1], write.key()) < 0);
    addresses[count++] = pages.add(write.key(), write.value());
  }

  /** Returns the writes, as {@link SortedWrites} if their keys rise. */
  public List<Write> build() {
    return isSorted
        ? PackedWrites.of(pages, Arrays.copyOf(addresses, count))
        : Arrays.stream(addresses, 0, count)
            .mapToObj(address -> new Write(pages.key(address), pages.value(address)))
            .toList();
  }
}
