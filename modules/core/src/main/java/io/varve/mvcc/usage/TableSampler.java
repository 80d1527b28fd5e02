package io.varve.mvcc.usage;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageService;
import java.util.Arrays;

/**
 * Adds up the rows of one range of one table, in steps. A small range is read whole. In a large
 * range, each sample of consecutive rows also stands for a stretch after it, which is skipped. Used
 * by one thread at a time.
 */
final class TableSampler {
  /*
   * A stretch is scaled by the engine's estimate of its bytes on disk, compared with that of the
   * sample. No stretch is larger than a fixed part of the range, so a folder above that size is
   * always sampled itself. At first, samples and stretches end with their item, so that small items
   * are exact. If the items are too many for that, stretches pass over small items.
   */
  private static final int SAMPLE_ROWS = 4_000;
  private static final int SAMPLE_BYTES = 1 << 20;
  private static final int MIN_STRETCHES = 16;

  /** A stretch is skipped only if it is this many times as large as its sample. */
  private static final int MIN_SAMPLES_PER_STRETCH = 3;

  private static final int STEPS_WITHIN_ITEMS = 250;

  private final StorageService storage;
  private final UsageTable table;
  private final KeyRange range;
  private final KeyRanges deleted;
  private final FolderTotals totals;
  private final byte[] end;

  private byte[] next;
  private long maxStretchBytes;
  private int steps;

  /** Creates a sampler. The live keys in {@code deleted} count as history. */
  TableSampler(
      StorageService storage,
      UsageTable table,
      KeyRange range,
      KeyRanges deleted,
      FolderTotals totals) {
    this.storage = storage;
    this.table = table;
    this.range = range;
    this.deleted = deleted;
    this.totals = totals;
    this.next = table.from(range);
    this.end = table.to(range);
  }

  /** Consecutive rows. */
  private static final class Sample {
    final byte[] first;
    Usage usage = Usage.NONE;
    int rows;
    long bytes;

    Sample(byte[] first) {
      this.first = first;
    }

    void add(Usage more, long rowBytes) {
      usage = usage.plus(more);
      rows++;
      bytes += rowBytes;
    }

    boolean isFull() {
      return rows >= SAMPLE_ROWS || (rows > 1 && bytes >= SAMPLE_BYTES);
    }
  }

  /** Reads the next rows. Returns whether another step must follow. */
  boolean step() {
    if (Arrays.compareUnsigned(next, end) >= 0) {
      return false;
    }
    if (steps++ == 0) {
      maxStretchBytes = diskBytes(next, end) / MIN_STRETCHES;
    }
    boolean isWithinItems = steps <= STEPS_WITHIN_ITEMS;
    Sample step = new Sample(next);
    Sample sample = step;
    KeyRange item = null;
    Key previous = null;
    try (StorageIterator rows = storage.iterate(table.family, next, end)) {
      for (rows.seekToFirst(); rows.valid(); rows.next()) {
        next = rows.key();
        Key key = table.keyOf(next);
        if (item == null || !item.contains(key)) {
          if (isWithinItems && step.isFull()) {
            return true;
          }
          sample = item == null || isWithinItems ? new Sample(next) : sample;
          item = totals.itemOf(key);
        }
        if (sample.isFull()) {
          skip(
              sample,
              item,
              isWithinItems ? table.to(folderOf(sample, item).intersection(range)) : end);
          return true;
        }
        Usage usage = usageOf(rows, key, !key.equals(previous));
        totals.add(item, usage);
        sample.add(usage, next.length + rows.valueBytes());
        step.add(usage, next.length + rows.valueBytes());
        previous = key;
      }
    }
    return false;
  }

  private Usage usageOf(StorageIterator row, Key key, boolean isFirstOfKey) {
    Usage usage = table.usageOf(storage, row, key, isFirstOfKey);
    return usage.keys() > 0 && deleted.contains(key) ? Usage.ofHistory(usage.liveBytes()) : usage;
  }

  /** Returns the deepest folder of an item that has the whole sample, since its rows are alike. */
  private KeyRange folderOf(Sample sample, KeyRange item) {
    Key first = table.keyOf(sample.first);
    Key last = table.keyOf(next);
    KeyRange folder = item;
    for (int length = first.folderLength(item.first().length());
        length > 0;
        length = first.folderLength(length)) {
      KeyRange deeper = KeyRange.prefix(Key.wrap(Arrays.copyOf(first.array(), length)));
      folder = deeper.contains(last) ? deeper : folder;
    }
    return folder;
  }

  /** Lets the sample stand for the rows from {@link #next} on, if that saves work. */
  private void skip(Sample sample, KeyRange item, byte[] limit) {
    long sampleBytes = diskBytes(sample.first, next);
    if (sampleBytes == 0 || maxStretchBytes < MIN_SAMPLES_PER_STRETCH * sampleBytes) {
      return;
    }
    byte[] to = endOfStretch(limit);
    long bytes = diskBytes(next, to);
    if (bytes >= MIN_SAMPLES_PER_STRETCH * sampleBytes) {
      boolean isInItem = Arrays.compareUnsigned(to, table.to(item)) <= 0;
      totals.add(isInItem ? item : null, sample.usage.times((double) bytes / sampleBytes));
      next = to;
    }
  }

  /** Finds the highest {@link #bound} up to which the stretch is not too large. */
  private byte[] endOfStretch(byte[] limit) {
    byte[] best = next;
    int low = 0;
    int high = next.length << Byte.SIZE;
    while (low < high) {
      int middle = (low + high) >>> 1;
      byte[] bound = bound(middle, limit);
      if (diskBytes(next, bound) <= maxStretchBytes) {
        best = bound;
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return best;
  }

  /**
   * Returns a row key above {@link #next}, and at most {@code limit}, which rises with {@code
   * index}. The first 256 indexes raise the last byte, the next 256 the byte before it, and so on.
   */
  private byte[] bound(int index, byte[] limit) {
    byte[] prefix = Arrays.copyOf(next, next.length - (index >> Byte.SIZE));
    int last = prefix.length - 1;
    prefix[last] = (byte) Math.max(index & 0xFF, Byte.toUnsignedInt(prefix[last]));
    Key above = KeyRange.prefix(Key.wrap(prefix)).end();
    return above == null || Arrays.compareUnsigned(above.array(), limit) > 0
        ? limit
        : above.array();
  }

  private long diskBytes(byte[] from, byte[] to) {
    return storage.approximateBytes(table.family, from, to);
  }
}
