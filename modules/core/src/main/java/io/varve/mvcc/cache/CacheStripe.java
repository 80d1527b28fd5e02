package io.varve.mvcc.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.log.codec.VersionValueCodec;
import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.VersionTables.Version;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A stripe of the read cache: holds the keys of some hashes in a bounded number of bytes.
 * Thread-safe.
 */
final class CacheStripe {
  /*
   * Records lie one after the other in segments outside the heap. A table has the position of the
   * first record of each bucket, and each record that of the next one in its bucket.
   *
   *   | next, 4 bytes | hash, 4 | revision, 8 | capacity, 4 | key length, 4 | value length, 4 |
   *   | uses, 1 | 3 unused | key | value as VersionValueCodec writes it | up to the capacity |
   *
   * A position is 1 + the number of eight-byte words before the record, over all segments; 0 is
   * none. A new value of a key takes the place of the old one if it fits.
   *
   * When all segments are full, the oldest is swept: records with uses move to its front, up to
   * half of the segment, and lose one use. The others are dropped. This is generalized CLOCK (A. J.
   * Smith, "Sequentiality and prefetching in database systems", 1978). A value that lies in the
   * history leaves its pointer behind, so that its next read is a single lookup.
   */
  private static final int HASH = 4;
  private static final int REVISION = 8;
  private static final int CAPACITY = 16;
  private static final int KEY_LENGTH = 20;
  private static final int VALUE_LENGTH = 24;
  private static final int USES = 28;
  private static final int HEADER_BYTES = 32;

  private static final byte DEAD = -2;
  private static final byte AHEAD = -1;
  private static final byte MAX_USES = 3;

  private static final int WORD_BYTES = 8;

  private final Arena arena;
  private final int segmentBytes;

  @GuardedBy("this")
  private int[] buckets = new int[16];

  @GuardedBy("this")
  private int records;

  /** The first {@link #active} of these have records, and the others have no pages. */
  @GuardedBy("this")
  private final List<ByteBuffer> segments = new ArrayList<>();

  /** Bytes used of each segment. */
  @GuardedBy("this")
  private final int[] used;

  @GuardedBy("this")
  private int active;

  @GuardedBy("this")
  private int allowed;

  /** The segment that is being filled. The segment after it is the oldest segment. */
  @GuardedBy("this")
  private int current;

  /**
   * Allocates up to {@code maxSegments} segments of {@code segmentBytes}, a power of two, as
   * needed.
   */
  CacheStripe(Arena arena, int segmentBytes, int maxSegments) {
    this.arena = arena;
    this.segmentBytes = segmentBytes;
    this.allowed = maxSegments;
    this.used = new int[maxSegments];
  }

  synchronized long bytes() {
    return (long) active * segmentBytes;
  }

  synchronized boolean hasRoom() {
    return active < allowed;
  }

  /** Sets the number of segments, but at least one, and gives the others back to the kernel. */
  synchronized void allow(long count) {
    allowed = (int) Math.min(Math.max(1, count), used.length);
    while (active > allowed) {
      active--;
      sweep(active, 0);
      Madvise.discard(segments.get(active));
    }
    current = current < active ? current : 0;
  }

  /** Forgets all records, and takes no more. No segment is touched afterward. */
  synchronized void close() {
    buckets = new int[1];
    active = 0;
    allowed = 0;
  }

  /** Whether the key has a record. With {@code needsValue}, a pointer or renewal does not count. */
  synchronized boolean contains(Key key, int hash, boolean needsValue) {
    int position = find(key, hash);
    int valueAt = offset(position) + HEADER_BYTES + key.length();
    return position != 0
        && !(needsValue && VersionValueCodec.isRenewal(segment(position).get(valueAt)));
  }

  /** Decodes only the first {@code maxBytes} of the row, so the value may be cut off. */
  synchronized @Nullable Version get(Key key, int hash, int maxBytes) {
    int position = find(key, hash);
    if (position == 0) {
      return null;
    }
    ByteBuffer segment = segment(position);
    int at = offset(position);
    byte uses = segment.get(at + USES);
    if (uses < MAX_USES) {
      segment.put(at + USES, (byte) (uses + 1));
    }
    long revision = segment.getLong(at + REVISION);
    return revision == 0 ? Version.ABSENT : new Version(revision, read(segment, at, maxBytes));
  }

  /**
   * Replaces the record of a key. Of a value that is too large, only the pointer is cached.
   *
   * @param isAhead whether the read that needs the record is still to come, and so is no reuse
   */
  synchronized void put(Key key, int hash, long revision, @Nullable Value whole, boolean isAhead) {
    Value value =
        whole != null && isInHistory(VersionValueCodec.size(whole)) && !isCacheable(key, whole)
            ? Value.renewal(revision, whole.expiresAtMs())
            : whole;
    int position = find(key, hash);
    boolean isCacheable = isCacheable(key, value);
    int size = isCacheable ? (int) sizeOf(key.length(), value) : 0;
    if (position != 0 && !fits(position, size)) {
      remove(position);
      position = 0;
    }
    if (!isCacheable) {
      return;
    }
    if (position == 0) {
      position = allocate(size);
      add(position, size, key, hash);
      segment(position).put(offset(position) + USES, isAhead ? AHEAD : 0);
    }
    segment(position).putLong(offset(position) + REVISION, revision);
    write(segment(position), offset(position), value);
  }

  private static boolean isInHistory(int valueBytes) {
    return valueBytes > CurrentRow.MAX_INLINE_BYTES;
  }

  /** The limit is half a segment, because a sweep frees at least that much. */
  @GuardedBy("this")
  private boolean isCacheable(Key key, @Nullable Value value) {
    return allowed > 0 && sizeOf(key.length(), value) <= segmentBytes / 2;
  }

  private static long sizeOf(int keyBytes, @Nullable Value value) {
    long bytes = (long) HEADER_BYTES + keyBytes + VersionValueCodec.size(value);
    return (bytes + WORD_BYTES - 1) & -WORD_BYTES;
  }

  private static @Nullable Value read(ByteBuffer segment, int at, int maxBytes) {
    int valueAt = at + HEADER_BYTES + segment.getInt(at + KEY_LENGTH);
    return VersionValueCodec.read(
        segment.slice(valueAt, Math.min(maxBytes, segment.getInt(at + VALUE_LENGTH))));
  }

  private static void write(ByteBuffer segment, int at, @Nullable Value value) {
    int length = VersionValueCodec.size(value);
    segment.putInt(at + VALUE_LENGTH, length);
    VersionValueCodec.write(
        segment.slice(at + HEADER_BYTES + segment.getInt(at + KEY_LENGTH), length), value);
  }

  /** Whether {@code size} bytes fit into the record and use at least half of it. */
  @GuardedBy("this")
  private boolean fits(int position, int size) {
    int capacity = segment(position).getInt(offset(position) + CAPACITY);
    return size <= capacity && size >= capacity / 2;
  }

  @GuardedBy("this")
  private int find(Key key, int hash) {
    int position = buckets[bucket(hash)];
    while (position != 0) {
      ByteBuffer segment = segment(position);
      int at = offset(position);
      if (segment.getInt(at + HASH) == hash
          && segment
              .slice(at + HEADER_BYTES, segment.getInt(at + KEY_LENGTH))
              .equals(ByteBuffer.wrap(key.array()))) {
        return position;
      }
      position = segment.getInt(at);
    }
    return 0;
  }

  @GuardedBy("this")
  private void add(int position, int size, Key key, int hash) {
    if (++records > buckets.length) {
      int[] old = buckets;
      buckets = new int[2 * old.length];
      for (int first : old) {
        for (int next = first; next != 0; ) {
          next = link(next);
        }
      }
    }
    int at = offset(position);
    segment(position)
        .putInt(at + HASH, hash)
        .putInt(at + CAPACITY, size)
        .putInt(at + KEY_LENGTH, key.length())
        .put(at + HEADER_BYTES, key.array());
    var _ = link(position);
  }

  /** Makes a record the first of its bucket. Returns the record that has followed it. */
  @GuardedBy("this")
  private int link(int position) {
    ByteBuffer segment = segment(position);
    int at = offset(position);
    int bucket = bucket(segment.getInt(at + HASH));
    int next = segment.getInt(at);
    segment.putInt(at, buckets[bucket]);
    buckets[bucket] = position;
    return next;
  }

  @GuardedBy("this")
  private void remove(int position) {
    ByteBuffer segment = segment(position);
    int at = offset(position);
    relink(position, segment.getInt(at));
    segment.put(at + USES, DEAD);
    records--;
  }

  /** Replaces the link to {@code position} with a link to {@code next}. */
  @GuardedBy("this")
  private void relink(int position, int next) {
    int bucket = bucket(segment(position).getInt(offset(position) + HASH));
    int before = buckets[bucket];
    if (before == position) {
      buckets[bucket] = next;
      return;
    }
    while (true) {
      ByteBuffer segment = segment(before);
      int at = offset(before);
      int following = segment.getInt(at);
      if (following == position) {
        segment.putInt(at, next);
        return;
      }
      before = following;
    }
  }

  /** Where a record of {@code size} bytes may be written. */
  @GuardedBy("this")
  private int allocate(int size) {
    if (active == 0 || used[current] + size > segmentBytes) {
      advance();
    }
    int at = used[current];
    used[current] = at + size;
    return position(current, at);
  }

  @GuardedBy("this")
  private void advance() {
    if (active == allowed) {
      current = (current + 1) % active;
      sweep(current, segmentBytes / 2);
      return;
    }
    if (active == segments.size()) {
      segments.add(
          arena.allocate(segmentBytes, WORD_BYTES).asByteBuffer().order(ByteOrder.nativeOrder()));
    }
    current = active++;
  }

  /** Moves up to {@code maxKept} bytes of records to the front of a segment, and drops the rest. */
  @GuardedBy("this")
  private void sweep(int number, int maxKept) {
    ByteBuffer segment = segments.get(number);
    int kept = 0;
    int capacity;
    for (int at = 0; at < used[number]; at += capacity) {
      capacity = segment.getInt(at + CAPACITY);
      int uses = segment.get(at + USES);
      if (uses == DEAD) {
        continue;
      }
      int size = capacity;
      if ((uses <= 0 || kept + size > maxKept) && isInHistory(segment.getInt(at + VALUE_LENGTH))) {
        size = shrinkToPointer(segment, at);
        uses = MAX_USES;
      }
      if (uses > 0 && kept + size <= maxKept) {
        segment.put(at + USES, (byte) (uses - 1)).putInt(at + CAPACITY, size);
        relink(position(number, at), position(number, kept));
        segment.put(kept, segment, at, size);
        kept += size;
      } else {
        remove(position(number, at));
      }
    }
    used[number] = kept;
  }

  /** Returns the new size of the record. */
  private static int shrinkToPointer(ByteBuffer segment, int at) {
    Value head = Objects.requireNonNull(read(segment, at, VersionValueCodec.EXPIRY_HEAD_BYTES));
    Value pointer = Value.renewal(segment.getLong(at + REVISION), head.expiresAtMs());
    write(segment, at, pointer);
    return (int) sizeOf(segment.getInt(at + KEY_LENGTH), pointer);
  }

  @GuardedBy("this")
  private int bucket(int hash) {
    return hash & (buckets.length - 1);
  }

  private int position(int number, int at) {
    return 1 + number * (segmentBytes / WORD_BYTES) + at / WORD_BYTES;
  }

  @GuardedBy("this")
  private ByteBuffer segment(int position) {
    return segments.get((position - 1) / (segmentBytes / WORD_BYTES));
  }

  private int offset(int position) {
    return (position - 1) % (segmentBytes / WORD_BYTES) * WORD_BYTES;
  }
}
