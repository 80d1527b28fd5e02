package io.varve.mvcc.usage;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.schema.VersionedKeyCodec;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the {@link Usage} of some keys by folder, in short steps. The work is bounded, however
 * large the store is, and nothing outside these keys is counted. Used by one thread at a time.
 */
public final class UsageSurvey {
  /** The number of items that a survey can report. */
  public static final int MAX_ITEMS = 1_000;

  /** A flush during the survey makes its commits count twice, so the survey starts again. */
  private static final int MAX_ATTEMPTS = 3;

  /**
   * A folder, or else a single key or queue.
   *
   * @param range the keys with the prefix of the folder, or the {@linkplain KeyRange#isSingle
   *     single} key
   */
  public record Item(KeyRange range, Usage usage) {}

  private final MvccStore store;
  private final int prefixBytes;
  private final KeyRanges keys;
  private final Queue<BooleanSupplier> tasks = new ArrayDeque<>();
  private FolderTotals totals;
  private long flushed = -1;
  private int attempts;

  /** Prepares a survey of the items directly below {@code prefix}, as far as they are readable. */
  public UsageSurvey(MvccStore store, @Nullable Key prefix, KeyRanges readable) {
    this.store = store;
    this.prefixBytes = prefix == null ? 0 : prefix.length();
    this.keys = prefix == null ? readable : KeyRanges.of(readable.within(KeyRange.prefix(prefix)));
    this.totals = new FolderTotals(prefixBytes);
  }

  /** Does a part of the work. Returns whether another step must follow. */
  public boolean step() {
    if (!tasks.isEmpty()) {
      if (!tasks.element().getAsBoolean()) {
        tasks.remove();
      }
      return true;
    }
    long now = VersionedKeyCodec.flushed(store.storage());
    if (now == flushed || attempts++ == MAX_ATTEMPTS) {
      return false;
    }
    flushed = now;
    totals = new FolderTotals(prefixBytes);
    var unflushed = new UnflushedUsage(store, flushed, keys, totals);
    tasks.add(unflushed::step);
    for (UsageTable table : UsageTable.values()) {
      for (KeyRange range : keys.ranges()) {
        tasks.add(
            new TableSampler(store.storage(), table, range, unflushed.deleted(), totals)::step);
      }
    }
    return true;
  }

  /** Returns the heap that the result takes so far. */
  public long heapBytes() {
    return totals.heapBytes();
  }

  /** Returns the usage of all items together, including those that are not reported. */
  public Usage total() {
    return totals.total();
  }

  /** Returns the largest items, the largest first. */
  public List<Item> largest(int limit) {
    return totals.largestFirst().stream().limit(limit).toList();
  }

  /** Whether there are other items than the {@code limit} {@link #largest}. */
  public boolean hasMoreThan(int limit) {
    return totals.hasDropped() || totals.largestFirst().size() > limit;
  }
}
