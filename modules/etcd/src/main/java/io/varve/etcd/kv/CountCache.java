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
 * Remembers how many keys some large intervals have at a revision. Each page of a list has the
 * count of all that remains; without this, paging through n keys would cost O(n²). Thread-safe.
 */
final class CountCache {
  private static final int MAX_ENTRIES = 256;

  /** Longer bounds are not remembered, which bounds the heap. */
  private static final int MAX_BOUND_BYTES = 8 << 10;

  private record Count(long revision, KeyInterval keys, long count) {}

  /** The newest first. */
  @GuardedBy("this")
  private final Deque<Count> counts = new ArrayDeque<>();

  /**
   * Counts {@code keys}. If a larger interval with the same start or end is known, only the
   * difference is scanned: in a cluster, the pages between have come from other nodes.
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

  /** Whether {@code outer} has all keys of {@code inner}, and shares a bound with it. */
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
