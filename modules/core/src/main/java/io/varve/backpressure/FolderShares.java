package io.varve.backpressure;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.Write;
import io.varve.log.WriteSet;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.KeyRanges;
import io.varve.model.history.RangeMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Divides the last space of a full store among folders, so that the folder which has filled the
 * store stops no other. Costs nothing until an alarm begins. Thread-safe.
 *
 * <p>The folder of a key or a queue is the narrowest range around it that the access rules grant
 * for writing, together with the other ranges that the same callers may write. A team therefore
 * gains nothing by moving to another prefix. Any other key belongs to the prefix up to its first
 * {@code /} or {@code :}, or else to the prefix of its first byte.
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
      Set<KeyRanges> rights,
      Set<KeyRanges> granted,
      RangeMap<KeyRanges> grantByKey,
      Predicate<Key> isLive,
      ToLongFunction<KeyRange> flushed,
      Map<KeyRanges, Long> unflushed,
      long totalBytes) {
    long bytesOf(KeyRanges folder) {
      return folder.ranges().stream().mapToLong(flushed).sum() + unflushed.getOrDefault(folder, 0L);
    }
  }

  private volatile Supplier<Set<KeyRanges>> grants = Set::of;

  /** Null while there is no alarm. */
  private volatile @Nullable Measured measured;

  @GuardedBy("this")
  private final Map<KeyRanges, Size> sizes = new HashMap<>();

  /** Sets the source of the keys that each caller may write. */
  public void useGrants(Supplier<Set<KeyRanges>> writable) {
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
    Set<KeyRanges> rights = grants.get();
    Measured last = measured;
    RangeMap<KeyRanges> byKey =
        last != null && last.rights.equals(rights) ? last.grantByKey : narrowestByKey(rights);
    Set<KeyRanges> granted = byKey.valuesIn(KeyRange.ALL).collect(Collectors.toSet());
    Map<KeyRanges, Long> recent = new HashMap<>();
    unflushed.accept(
        (key, bytes) -> {
          KeyRanges folder = folderOf(key, byKey);
          boolean isKept =
              recent.size() < MAX_FOLDERS || recent.containsKey(folder) || granted.contains(folder);
          recent.merge(isKept ? folder : KeyRanges.NONE, bytes, Long::sum);
        });
    long total = flushed.applyAsLong(KeyRange.ALL) + recent.values().stream().reduce(0L, Long::sum);
    Measured now = new Measured(rights, granted, byKey, isLive, flushed, recent, total);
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
    for (KeyRanges folder : keys.map(key -> folderOf(key, now.grantByKey)).distinct().toList()) {
      boolean isGranted = now.granted.contains(folder);
      if (!isGranted && sizes.size() >= MAX_FOLDERS && !sizes.containsKey(folder)) {
        return false;
      }
      Size size = sizes.computeIfAbsent(folder, _ -> new Size(now.bytesOf(folder)));
      double fraction = (1 - (double) size.bytes / Math.max(1, now.totalBytes)) / 2;
      if (!isGranted && totalGrowth() + bytes > 2 * leftBytes) {
        fraction /= MAX_FOLDERS; // a caller who may write anywhere finds ever new folders
      }
      if (size.growth() + bytes > leftBytes * (isCleanup ? 1 : fraction)) {
        return false;
      }
      charged.add(size);
    }
    charged.forEach(size -> size.bytes += bytes);
    return true;
  }

  @GuardedBy("this")
  private long totalGrowth() {
    return sizes.values().stream().mapToLong(Size::growth).sum();
  }

  /** Maps each key to its granted folder, or to {@link KeyRanges#NONE} if it has none. */
  private static RangeMap<KeyRanges> narrowestByKey(Set<KeyRanges> rights) {
    Map<KeyRange, Set<KeyRanges>> writers =
        new TreeMap<>(
            Comparator.comparing(KeyRange::first)
                .thenComparing(
                    KeyRange::end, Comparator.nullsFirst(Comparator.<Key>reverseOrder())));
    for (KeyRanges ofCaller : rights) {
      ofCaller.ranges().stream()
          .filter(range -> !range.equals(KeyRange.ALL))
          .forEach(range -> writers.computeIfAbsent(range, _ -> new HashSet<>()).add(ofCaller));
    }
    Map<Set<KeyRanges>, KeyRanges> folders = new HashMap<>();
    writers.forEach(
        (range, callers) -> folders.merge(callers, KeyRanges.of(range), KeyRanges::union));
    RangeMap<KeyRanges> byKey = RangeMap.of(KeyRanges.NONE);
    for (Map.Entry<KeyRange, Set<KeyRanges>> widestFirst : writers.entrySet()) {
      KeyRanges folder = Objects.requireNonNull(folders.get(widestFirst.getValue()));
      byKey = byKey.update(widestFirst.getKey(), _ -> folder);
    }
    return byKey;
  }

  private static KeyRanges folderOf(Key key, RangeMap<KeyRanges> grantByKey) {
    KeyRanges granted = grantByKey.get(key);
    if (!granted.isEmpty()) {
      return granted;
    }
    int length = key.folderLength(1); // a leading separator, as in /registry/, ends no folder
    return KeyRanges.of(KeyRange.prefix(Key.wrap(Arrays.copyOf(key.array(), Math.max(1, length)))));
  }
}
