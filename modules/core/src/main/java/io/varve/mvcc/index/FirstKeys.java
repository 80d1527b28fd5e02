package io.varve.mvcc.index;

import io.varve.model.Key;
import io.varve.model.KeyRange;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Collects the first changed keys of a range, from changes in any order. Whenever the keys reach
 * their limit, it drops the later half, and shortens the range. Used by one thread.
 */
public final class FirstKeys {

  private final KeyRange whole;
  private final boolean isReverse;
  private final Limit limit;
  private final Map<Key, Long> lastChanges = new HashMap<>();

  private KeyRange range;
  private @Nullable KeyRange rest;
  private long keyBytes;

  /** Bounds the keys by their number and their total length. */
  public interface Limit {
    boolean isReached(int keys, long keyBytes);
  }

  public FirstKeys(KeyRange range, boolean isReverse, Limit limit) {
    this.whole = range;
    this.range = range;
    this.isReverse = isReverse;
    this.limit = limit;
  }

  /** Notes a change, unless its key is outside of {@link #range}. */
  public void add(Key key, long revision) {
    if (range.contains(key)) {
      int before = lastChanges.size();
      lastChanges.merge(key, revision, Math::max);
      keyBytes += lastChanges.size() > before ? key.length() : 0;
      if (lastChanges.size() > 1 && limit.isReached(lastChanges.size(), keyBytes)) {
        dropLaterHalf();
      }
    }
  }

  private void dropLaterHalf() {
    List<Key> sorted = sorted();
    for (Key key : sorted.subList(sorted.size() / 2, sorted.size())) {
      lastChanges.remove(key);
      keyBytes -= key.length();
    }
    Key last = sorted.get(sorted.size() / 2 - 1);
    range =
        isReverse ? new KeyRange(last, whole.end()) : new KeyRange(whole.start(), last.successor());
    rest = whole.after(last, isReverse);
  }

  /** Returns the part of the range in which no key was dropped. */
  KeyRange range() {
    return range;
  }

  /** Returns the part of the range whose keys were dropped, or null if none was. */
  public @Nullable KeyRange rest() {
    return rest;
  }

  public List<Key> sorted() {
    return lastChanges.keySet().stream()
        .sorted(isReverse ? Comparator.<Key>reverseOrder() : Comparator.<Key>naturalOrder())
        .toList();
  }

  /** Returns the revision of the last change of one of the {@link #sorted} keys. */
  public long lastChange(Key key) {
    return Objects.requireNonNull(lastChanges.get(key));
  }
}
