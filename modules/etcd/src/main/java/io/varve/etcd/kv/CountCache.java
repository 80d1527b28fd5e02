package io.varve.etcd.kv;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.varve.etcd.model.KeyInterval;
import io.varve.etcd.store.RowSnapshot;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Caches the number of keys in some large intervals at a revision. Each page of a list reports how
 * many keys remain, so paging through n keys would cost O(n²) without this cache. Thread-safe.
 */
final class CountCache {
  private static final int MAX_ENTRIES = 256;

  /** Intervals with longer bounds are not cached, to limit the heap that the cache uses. */
  private static final int MAX_BOUND_BYTES = 8 << 10;

  private record Count(long revision, KeyInterval keys, long count) {}

  /** The cached counts, newest first. */
  @GuardedBy("this")
  private final Deque<Count> counts = new ArrayDeque<>();

  /**
   * Counts {@code keys}. If the count of a larger interval with the same start or end is cached,
   * only the difference between the intervals is scanned. In a cluster, the difference can span
   * several pages, because other nodes may have served the pages in between.
   */
  long count(View view, KeyInterval keys) {
    if (view.hasChanges()) {
      return view.count(keys);
    }
    Count known = takeEnclosing(view.revision(), keys);
    long count =
        known == null ? view.count(keys) : known.count - view.count(difference(known.keys, keys));
    ByteString end = keys.end();
    int boundBytes = keys.start().size() + (end == null ? 0 : end.size());
    if (count > RowSnapshot.SMALL_PAGE && boundBytes <= MAX_BOUND_BYTES) {
      add(new Count(view.revision(), keys, count));
    }
    return count;
  }

  /** Removes and returns the smallest known interval that encloses {@code keys}. */
  private synchronized @Nullable Count takeEnclosing(long revision, KeyInterval keys) {
    Count best = null;
    for (Count each : counts) {
      if (each.revision == revision
          && encloses(each.keys, keys)
          && (best == null || each.count < best.count)) {
        best = each;
      }
    }
    counts.remove(best);
    return best;
  }

  private synchronized void add(Count count) {
    counts.addFirst(count);
    if (counts.size() > MAX_ENTRIES) {
      counts.removeLast();
    }
  }

  /** Whether {@code outer} contains all keys of {@code inner}, and has the same start or end. */
  private static boolean encloses(KeyInterval outer, KeyInterval inner) {
    ByteString end = inner.end();
    return Objects.equals(outer.end(), end)
        ? outer.contains(inner.start())
        : end != null && outer.start().equals(inner.start()) && outer.contains(end);
  }

  private static KeyInterval difference(KeyInterval outer, KeyInterval inner) {
    return Objects.equals(outer.end(), inner.end())
        ? new KeyInterval(outer.start(), inner.start())
        : new KeyInterval(Objects.requireNonNull(inner.end()), outer.end());
  }
}
