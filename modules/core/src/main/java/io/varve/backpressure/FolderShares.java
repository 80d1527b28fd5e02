package io.varve.backpressure;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.history.RangeMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Divides the last space of a full store among folders, so that the folder which has filled the
 * store stops no other. Costs nothing until an alarm begins. Thread-safe.
 *
 * <p>The folder of a key or a queue is the narrowest range around it that the access rules grant
 * for writing. A team therefore gains nothing by moving to another prefix. Any other key belongs to
 * the prefix up to its first {@code /} or {@code :}, or else to the prefix of its first byte.
 */
public final class FolderShares {
  /*
   * A folder may grow by a fraction of the space that is still left, as a port may in the shared
   * buffer of a switch (Choudhury and Hahne, "Dynamic Queue Length Thresholds"). Some space
   * therefore always stays for the next folder. The fraction is a half for an empty folder, and
   * falls to nothing for a folder that is the whole store. Since the sizes come from the store, a
   * restart or a failover does not forget who has filled it.
   */

  /** Bounds the heap and the work of a measurement. Granted folders are never left out. */
  private static final int MAX_FOLDERS = 256;

  /** All folders together may grow by this many times the space that they leave for locks. */
  private static final int MAX_TOTAL_GROWTH = 3;

  /** The size of a folder that was written during the alarm. */
  private static final class Size {
    long bytes;
    long lowestBytes;

    Size(long bytes) {
      this.bytes = bytes;
      this.lowestBytes = bytes;
    }

    long growth() {
      return bytes - lowestBytes;
    }
  }

  /** One measurement of the store. */
  private record Measured(
      Set<KeyRange> granted,
      RangeMap<KeyRange> grantByKey,
      Predicate<Key> isLive,
      ToLongFunction<KeyRange> flushed,
      Map<KeyRange, Long> unflushed,
      long totalBytes) {
    long bytesOf(KeyRange folder) {
      return flushed.applyAsLong(folder) + unflushed.getOrDefault(folder, 0L);
    }
  }

  private volatile Supplier<Set<KeyRange>> grants = Set::of;

  /** Null while there is no alarm. */
  private volatile @Nullable Measured measured;

  @GuardedBy("this")
  private final Map<KeyRange, Size> sizes = new HashMap<>();

  /** Sets the source of the ranges that callers may write. */
  public void useGrants(Supplier<Set<KeyRange>> writable) {
    grants = writable;
  }

  /**
   * Measures the folders anew. Called by one thread at a time, repeatedly during an alarm.
   *
   * @param flushed returns the bytes of a range on the disk
   * @param unflushed passes the key and the bytes of each unflushed write to its argument
   * @param isLive tells whether a key exists
   */
  public void measure(
      ToLongFunction<KeyRange> flushed,
      Consumer<ObjLongConsumer<Key>> unflushed,
      Predicate<Key> isLive) {
    Set<KeyRange> granted = grants.get();
    Measured last = measured;
    RangeMap<KeyRange> byKey =
        last != null && last.granted.equals(granted) ? last.grantByKey : narrowestByKey(granted);
    Map<KeyRange, Long> recent = new HashMap<>();
    unflushed.accept(
        (key, bytes) -> {
          KeyRange folder = folderOf(key, byKey);
          boolean isKept =
              recent.size() < MAX_FOLDERS || recent.containsKey(folder) || granted.contains(folder);
          recent.merge(isKept ? folder : KeyRange.ALL, bytes, Long::sum);
        });
    long total = flushed.applyAsLong(KeyRange.ALL) + recent.values().stream().reduce(0L, Long::sum);
    Measured now = new Measured(granted, byKey, isLive, flushed, recent, total);
    synchronized (this) {
      sizes.forEach(
          (folder, size) -> {
            size.bytes = now.bytesOf(folder);
            size.lowestBytes = Math.min(size.lowestBytes, size.bytes);
          });
      measured = now;
    }
  }

  /** Forgets the measurements, because the alarm has ended or the store is not open. */
  public synchronized void clear() {
    measured = null;
    sizes.clear();
  }

  /** Returns the bytes of those writes whose keys exist, or of all if that is unknown. */
  long bytesOfLiveKeys(WriteSet writes) {
    Measured now = measured;
    return writes.writes().stream()
        .filter(write -> now == null || now.isLive.test(write.key()))
        .mapToLong(Write::bytes)
        .sum();
  }

  /**
   * Charges a commit to the folders of the keys and queues that it adds to. Returns false, and
   * charges nothing, if the commit exceeds the share of one of these folders.
   *
   * @param leftBytes the space that is left for all folders
   * @param isCleanup whether the commit finishes a job, or only deletes. It may then take half of
   *     the space in any folder, because a full folder would otherwise never empty
   */
  synchronized boolean tryTake(Stream<Key> keys, long bytes, long leftBytes, boolean isCleanup) {
    Measured now = measured;
    if (now == null) {
      return isCleanup;
    }
    List<Size> charged = new ArrayList<>();
    for (KeyRange folder : keys.map(key -> folderOf(key, now.grantByKey)).distinct().toList()) {
      if (sizes.size() >= MAX_FOLDERS
          && !sizes.containsKey(folder)
          && !now.granted.contains(folder)) {
        return false;
      }
      Size size = sizes.computeIfAbsent(folder, _ -> new Size(now.bytesOf(folder)));
      double ofOthers = 1 - (double) size.bytes / Math.max(1, now.totalBytes);
      if (size.growth() + bytes > leftBytes * (isCleanup ? 1 : ofOthers / 2)) {
        return false;
      }
      charged.add(size);
    }
    long growth = sizes.values().stream().mapToLong(Size::growth).sum();
    if (!charged.isEmpty() && !isCleanup && growth + bytes > MAX_TOTAL_GROWTH * leftBytes) {
      return false;
    }
    charged.forEach(size -> size.bytes += bytes);
    return true;
  }

  /** Maps each key to its narrowest grant, or to {@link KeyRange#ALL} if it has none. */
  private static RangeMap<KeyRange> narrowestByKey(Set<KeyRange> granted) {
    RangeMap<KeyRange> byKey = RangeMap.of(KeyRange.ALL);
    Comparator<KeyRange> widestFirst =
        Comparator.comparing(KeyRange::first)
            .thenComparing(KeyRange::end, Comparator.nullsFirst(Comparator.<Key>reverseOrder()));
    for (KeyRange range : granted.stream().sorted(widestFirst).toList()) {
      byKey = byKey.update(range, _ -> range);
    }
    return byKey;
  }

  private static KeyRange folderOf(Key key, RangeMap<KeyRange> grantByKey) {
    KeyRange granted = grantByKey.get(key);
    if (!granted.equals(KeyRange.ALL)) {
      return granted;
    }
    byte[] bytes = key.array();
    int end = 1; // a leading separator, as in /registry/, ends no folder
    while (end < bytes.length && bytes[end] != '/' && bytes[end] != ':') {
      end++;
    }
    return KeyRange.prefix(Key.wrap(Arrays.copyOf(bytes, end < bytes.length ? end + 1 : 1)));
  }
}
