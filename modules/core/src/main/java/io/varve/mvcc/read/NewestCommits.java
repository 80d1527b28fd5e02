package io.varve.mvcc.read;

import io.varve.model.Key;
import io.varve.model.capacity.HeapShare;
import io.varve.model.history.CommitRecord.KeyWrite;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the newest commits with their first keys, from versions in any order. Whenever the
 * commits exceed a page, it drops the oldest commit. Used by one thread.
 */
final class NewestCommits {

  static final int KEYS_PER_COMMIT = 1_000;
  static final int HEAP_BYTES_PER_COMMIT = 256 << 10;

  private static final int MAX_HEAP_BYTES = HeapShare.of(64, 4 << 20);

  /** Heap that a key takes beside its bytes. */
  private static final int OVERHEAD_BYTES = 80;

  private final int limit;
  private final NavigableMap<Long, Writes> commits = new TreeMap<>();

  private long heapBytes;
  private long droppedUpTo;

  NewestCommits(int limit) {
    this.limit = limit;
  }

  /** The first keys of one commit. */
  static final class Writes {

    private final NavigableMap<Key, KeyWrite> byKey = new TreeMap<>();
    private @Nullable Key firstDropped;
    private long heapBytes;

    private void add(KeyWrite write) {
      if (byKey.putIfAbsent(write.key(), write) == null) {
        heapBytes += write.key().length() + OVERHEAD_BYTES;
      }
      while (byKey.size() > KEYS_PER_COMMIT
          || (heapBytes > HEAP_BYTES_PER_COMMIT && byKey.size() > 1)) {
        firstDropped = byKey.lastKey();
        byKey.remove(firstDropped);
        heapBytes -= firstDropped.length() + OVERHEAD_BYTES;
      }
    }

    List<KeyWrite> list() {
      return List.copyOf(byKey.values());
    }

    boolean hasMore() {
      return firstDropped != null;
    }
  }

  /** Whether {@link #add} would take a version. */
  boolean wants(Key key, long revision) {
    Writes writes = commits.get(revision);
    return revision > droppedUpTo
        && (writes == null
            || writes.firstDropped == null
            || key.compareTo(writes.firstDropped) < 0);
  }

  /** Adds a version, unless its commit already has this key. */
  void add(Key key, long revision, boolean isDelete) {
    if (wants(key, revision)) {
      Writes writes = commits.computeIfAbsent(revision, _ -> new Writes());
      heapBytes -= writes.heapBytes;
      writes.add(new KeyWrite(key, isDelete));
      heapBytes += writes.heapBytes;
      while (commits.size() > limit || (heapBytes > MAX_HEAP_BYTES && commits.size() > 1)) {
        droppedUpTo = commits.firstKey();
        heapBytes -= Objects.requireNonNull(commits.remove(droppedUpTo)).heapBytes;
      }
    }
  }

  /** Returns the newest commit that did not fit, or 0. */
  long droppedUpTo() {
    return droppedUpTo;
  }

  NavigableMap<Long, Writes> newestFirst() {
    return commits.descendingMap();
  }
}
