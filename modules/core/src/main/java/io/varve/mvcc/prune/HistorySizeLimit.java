package io.varve.mvcc.prune;

import io.varve.model.history.Cutoff;
import io.varve.model.history.RangeMap;
import io.varve.model.history.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Turns a bound on the bytes of history into cutoffs. Only reads. Thread-safe.
 *
 * @param maxBytes the bound
 * @param isSet whether the bound was set explicitly; the default bound does not override an
 *     explicit keep-age
 * @param upTo the last revision whose superseded versions may be removed because of the size limit
 */
public record HistorySizeLimit(
    PruneProgress pruneProgress, long maxBytes, boolean isSet, long upTo) {
  /*
   * The bound is meant for the disk, which also holds what is written until the next prune, what
   * waits for a compaction, and the output of that compaction. So history is cut well before it
   * reaches the bound, and by more than a quarter: that makes a compaction worth its cost at once,
   * and keeps the scans for retained versions rare.
   */

  private static final double BEGINS_AT = 0.7;
  private static final double ENDS_AT = 0.5;

  private static final double MIN_SPARED = 0.01;
  private static final double MAX_SPARED = 0.35;

  /** What stays spared on a full disk, unless that is above {@link #MIN_SPARED} of the bound. */
  private static final long MIN_SPARED_BYTES = 1 << 20;

  /**
   * History up to the size of the store divided by this number is spared too. Giving it up would
   * free little, and would let the folder that fills the store shorten the past of its neighbors.
   */
  private static final int SPARED_PART_OF_STORE = 16;

  /** Returns the bytes that the light prefixes share, and that a cut of some history spares. */
  static long bytesToSpare(long historyBytes, long maxBytes, long storeBytes) {
    return Math.clamp(
        Math.max(historyBytes / 2, storeBytes / SPARED_PART_OF_STORE),
        Math.min(MIN_SPARED_BYTES, (long) (MIN_SPARED * maxBytes)),
        (long) (MAX_SPARED * maxBytes));
  }

  /**
   * An amount of history. The versions are assumed to have been superseded at revisions that are
   * spread evenly above one revision and up to another revision.
   */
  private record Span(long above, long upTo, long bytes) {
    double bytesAbove(long revision) {
      return upTo <= above
          ? 0
          : bytes * Math.clamp((double) (upTo - revision) / (upTo - above), 0, 1);
    }
  }

  /**
   * The history of one range that may be cut: the retained versions, and the versions that the
   * pending flushes represent.
   */
  private record History(Span retained, List<Span> pending, Cutoff cutoff, long limit) {
    /**
     * Returns the bytes that remain if the cutoff by size is {@code revision}, or the allowed
     * cutoff nearest to that revision.
     */
    double bytesAfter(long revision) {
      long bySize = cutoffFor(revision).bySize();
      long due = Math.max(bySize, cutoff.byAge());
      return retained.bytesAbove(bySize)
          + pending.stream().mapToDouble(span -> span.bytesAbove(due)).sum();
    }

    Cutoff cutoffFor(long revision) {
      return new Cutoff(cutoff.byAge(), Math.max(cutoff.bySize(), Math.min(revision, limit)));
    }
  }

  /**
   * Returns {@code cutoffs}, one for each range, with the cutoffs by size raised as far as needed:
   * first under the default rule, then under the rules for prefixes if their old history alone is
   * too large.
   *
   * @param giveUpBytes bytes to cut under the default rule in any case
   */
  public List<Cutoff> apply(
      RangeMap<RetentionPolicy.Applied> rules, List<Cutoff> cutoffs, long giveUpBytes) {
    List<RangeProgress> ranges = pruneProgress.ranges();
    if (giveUpBytes == 0
        && (storedBytes(ranges, rules) <= BEGINS_AT * maxBytes
            || isCutting(ranges, rules, cutoffs))) {
      return cutoffs;
    }
    List<History> all = new ArrayList<>();
    List<History> underDefault = new ArrayList<>();
    List<History> underPrefixes = new ArrayList<>();
    for (RangeMap.Part<RetentionPolicy.Applied> part : rules.parts()) {
      all.add(
          history(PruneProgress.find(ranges, part.range()), part.value(), cutoffs.get(all.size())));
      (part.value().prefix() == null ? underDefault : underPrefixes).add(all.getLast());
    }
    long first =
        revisionThatFrees(
            underDefault,
            Math.max(excess(bytesAfter(all, 0) + sparedBytes(all)), (double) giveUpBytes));
    // A burst of the last minutes, which cannot go yet, must not cost a year of another prefix.
    double old = bytesAfter(underPrefixes, 0) - bytesAfter(underPrefixes, upTo);
    long second = revisionThatFrees(underPrefixes, excess(old));
    return IntStream.range(0, all.size())
        .mapToObj(
            i ->
                all.get(i)
                    .cutoffFor(rules.parts().get(i).value().prefix() == null ? first : second))
        .toList();
  }

  /**
   * Whether the last cut is unfinished. A higher cutoff would then start the next cut as soon as
   * this one ends, and a small cut reads nearly as many blocks as a large one.
   */
  private boolean isCutting(List<RangeProgress> ranges, RangeMap<?> rules, List<Cutoff> cutoffs) {
    return ranges.stream()
        .anyMatch(
            one ->
                pendingBytesUpTo(one, cutoffs.get(rules.indexOf(one.range.first())).bySize()) > 0);
  }

  /**
   * Returns the bytes by which history exceeds the bound only because prune has not finished a cut.
   * History that prune may not remove, such as that of the last minutes, does not count.
   *
   * @param cut the rules with which prune is working
   */
  public long backlogBytes(RangeMap<RetentionPolicy.Applied> rules, RangeMap<PruneRule> cut) {
    List<RangeProgress> ranges = pruneProgress.ranges();
    long excess = storedBytes(ranges, rules) - maxBytes;
    if (excess <= 0) {
      return 0;
    }
    long due = 0;
    for (RangeMap.Part<PruneRule> part : cut.parts()) {
      RangeProgress progress = PruneProgress.find(ranges, part.range());
      due += progress == null ? 0 : pendingBytesUpTo(progress, part.value().cutoff().bySize());
    }
    return Math.min(excess, due);
  }

  private long pendingBytesUpTo(RangeProgress progress, long revision) {
    return pruneProgress
        .flushes(progress.id, progress.position, flush -> flush.last() <= revision)
        .stream()
        .mapToLong(PendingFlush::bytes)
        .sum();
  }

  private long storedBytes(List<RangeProgress> ranges, RangeMap<RetentionPolicy.Applied> rules) {
    return ranges.stream()
        .mapToLong(
            one ->
                one.retainedBytes + (isExempt(rules.get(one.range.first())) ? 0 : one.pendingBytes))
        .sum();
  }

  /** Estimates what earlier cuts have left behind, which {@link #bytesAfter} does not count. */
  private long sparedBytes(List<History> ranges) {
    long left =
        ranges.stream()
            .map(History::retained)
            .filter(span -> span.upTo <= span.above)
            .mapToLong(Span::bytes)
            .sum();
    return Math.min(left, (long) (MAX_SPARED * maxBytes));
  }

  private double excess(double bytes) {
    return bytes > BEGINS_AT * maxBytes ? bytes - ENDS_AT * maxBytes : 0;
  }

  private boolean isExempt(RetentionPolicy.Applied rule) {
    return rule.isAgeSet() && !isSet;
  }

  private History history(
      @Nullable RangeProgress progress, RetentionPolicy.Applied rule, Cutoff cutoff) {
    boolean isExempt = isExempt(rule);
    long limit = isExempt ? Math.min(upTo, cutoff.byAge()) : upTo;
    if (progress == null || (isExempt && progress.position > cutoff.byAge())) {
      return new History(new Span(0, 0, 0), List.of(), cutoff, 0);
    }
    List<Span> pending = new ArrayList<>();
    if (!isExempt) {
      for (PendingFlush flush : pruneProgress.flushes(progress.id, progress.position, _ -> true)) {
        pending.add(new Span(flush.first() - 1, flush.last(), flush.bytes()));
      }
    }
    Span retained = new Span(progress.removedTo, progress.position, progress.retainedBytes);
    return new History(retained, pending, cutoff, limit);
  }

  /**
   * Returns the lowest cutoff that frees the given number of bytes. If no cutoff frees that much,
   * returns the cutoff that frees as much as possible.
   */
  private long revisionThatFrees(List<History> ranges, double bytes) {
    double wanted = Math.max(bytesAfter(ranges, 0) - bytes, bytesAfter(ranges, upTo));
    long low = 0;
    long high = upTo;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (bytesAfter(ranges, middle) <= wanted) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return low;
  }

  private static double bytesAfter(List<History> ranges, long revision) {
    return ranges.stream().mapToDouble(range -> range.bytesAfter(revision)).sum();
  }
}
