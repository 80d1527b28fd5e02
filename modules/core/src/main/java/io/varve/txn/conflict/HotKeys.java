package io.varve.txn.conflict;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Key;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * Counts the keys on which recent transactions conflicted most often, in bounded memory.
 * Thread-safe.
 *
 * <p>This class uses the "Space-Saving" algorithm (A. Metwally, D. Agrawal, A. El Abbadi,
 * "Efficient computation of frequent and top-k elements in data streams", 2005): a new key replaces
 * the key with the fewest conflicts, and continues from the count of that key. A key with many
 * conflicts is therefore never missed. The count of a key may be too high by at most {@link
 * Frequent#atMostTooMany}, but is never too low.
 */
public final class HotKeys {
  static final int MAX_KEYS = 256;

  /**
   * The length of a counting period; {@link #top} covers the current period and the previous
   * period.
   */
  static final Duration WINDOW = Duration.ofMinutes(5);

  private final LongSupplier nanoTime;

  @GuardedBy("this")
  private Map<Key, Frequent> current = new HashMap<>();

  @GuardedBy("this")
  private Map<Key, Frequent> before = new HashMap<>();

  @GuardedBy("this")
  private long sinceNanos;

  /**
   * A key and how many conflicts there were on it.
   *
   * @param inScans how many of the conflicts were with a scan of a range that holds the key
   * @param atMostTooMany by how much {@code conflicts} may be too high
   */
  public record Frequent(Key key, long conflicts, long inScans, long atMostTooMany) {
    private Frequent plus(Frequent other) {
      return new Frequent(
          key,
          conflicts + other.conflicts,
          inScans + other.inScans,
          atMostTooMany + other.atMostTooMany);
    }
  }

  public HotKeys(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.sinceNanos = nanoTime.getAsLong();
  }

  /** Counts the conflicts that ended a transaction. */
  public synchronized void note(List<Conflict> conflicts) {
    rotateWindow();
    for (Conflict conflict : conflicts) {
      Key key = conflict.key();
      if (key != null) {
        long inScan = conflict.kind() == ConflictKind.RANGE ? 1 : 0;
        Frequent known = current.get(key);
        long from = known == null ? evict() : 0;
        Frequent one = new Frequent(key, 1 + from, inScan, from);
        current.put(key, known == null ? one : known.plus(one));
      }
    }
  }

  /** Drops the key with the fewest conflicts if the table is full; returns its count, or 0. */
  @GuardedBy("this")
  private long evict() {
    if (current.size() < MAX_KEYS) {
      return 0;
    }
    Frequent fewest =
        current.values().stream().min(Comparator.comparingLong(Frequent::conflicts)).orElseThrow();
    current.remove(fewest.key());
    return fewest.conflicts();
  }

  @GuardedBy("this")
  private void rotateWindow() {
    long passed = nanoTime.getAsLong() - sinceNanos;
    if (passed >= WINDOW.toNanos()) {
      before = passed < 2 * WINDOW.toNanos() ? current : new HashMap<>();
      current = new HashMap<>();
      sinceNanos = nanoTime.getAsLong();
    }
  }

  /**
   * The keys with the most conflicts in the current and the last period, most conflicts first;
   * {@code shown} filters the keys.
   */
  public synchronized List<Frequent> top(int limit, Predicate<Key> shown) {
    rotateWindow();
    Map<Key, Frequent> both = new HashMap<>(before);
    current.forEach((key, count) -> both.merge(key, count, Frequent::plus));
    return both.values().stream()
        .filter(frequent -> shown.test(frequent.key()))
        .sorted(
            Comparator.comparingLong(Frequent::conflicts).reversed().thenComparing(Frequent::key))
        .limit(limit)
        .toList();
  }
}
