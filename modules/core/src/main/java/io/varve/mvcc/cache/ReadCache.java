package io.varve.mvcc.cache;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.varve.model.Key;
import io.varve.model.Value;
import io.varve.mvcc.schema.VersionTables.Version;
import java.lang.foreign.Arena;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Caches the newest flushed version of keys that were read or flushed recently. The cache also
 * remembers that a key does not exist. Thread-safe.
 */
public final class ReadCache implements AutoCloseable {
  /*
   * The danger is a stale fill: a reader with an old view looks a key up, a flush writes a newer
   * version, and then the reader caches the old one again. So each key has a stamp, shared with
   * others of the same hash. A reader reads the stamp before it takes its view of the memtables. A
   * flush raises the stamp and replaces the entry while it holds the lock of the key's stripe. It
   * does so while it writes its files: until the memtable leaves the view, every reader that sees the
   * version finds it there, and the others pass over the entry because it is too new. A reader fills
   * the cache under the same lock, and only if the stamp has not moved. Besides, its view must have
   * held no version of the key, and it must have looked for the newest flushed one.
   */
  private static final int STAMPS = 1 << 12;

  private static final int MAX_STRIPES = 64;
  private static final int STRIPES_PER_PROCESSOR = 4;
  private static final int MIN_SEGMENTS = 4;

  /** So that positions fit into an {@code int}. */
  private static final long MAX_STRIPE_BYTES = 8L << 30;

  private static final int SEGMENT_BYTES = 256 << 10;

  /** How fast the rest of the process can take memory. The cache must yield before that is gone. */
  private static final long GROWTH_BYTES_PER_MS = 2 << 20;

  private static final long MIN_CHECK_MS = 20;
  private static final long IDLE_CHECK_MS = 100;
  private static final long MAX_CHECK_MS = 1000;

  private final AtomicIntegerArray stamps = new AtomicIntegerArray(STAMPS);
  private final Arena arena = Arena.ofShared();
  private final CacheStripe[] stripes;
  private final int segmentBytes;

  @GuardedBy("this")
  private boolean isClosed;

  /**
   * Creates a cache that takes its memory as it needs it. Of a version whose key and value take
   * more than half a segment, which is 128 KiB in a cache of a megabyte or more, it keeps only the
   * pointer.
   */
  public ReadCache(CacheLimits limits) {
    long maxBytes = limits.maxBytes();
    long wanted =
        Math.max(
            (long) STRIPES_PER_PROCESSOR * Runtime.getRuntime().availableProcessors(),
            2 * (maxBytes / MAX_STRIPE_BYTES));
    long most = Math.min(wanted, maxBytes / ((long) SEGMENT_BYTES * MIN_SEGMENTS));
    this.stripes = new CacheStripe[Integer.highestOneBit(Math.clamp(most, 1, MAX_STRIPES))];
    long stripeBytes = Math.min(maxBytes / stripes.length, MAX_STRIPE_BYTES);
    this.segmentBytes =
        Integer.highestOneBit(Math.clamp(stripeBytes / MIN_SEGMENTS, 1, SEGMENT_BYTES));
    int segments = (int) (stripeBytes / segmentBytes);
    Arrays.setAll(stripes, _ -> new CacheStripe(arena, segmentBytes, segments));
    LongSupplier spareBytes = limits.spareBytes();
    if (spareBytes != null) {
      Thread.ofPlatform().name("varve-cache-size").daemon().start(() -> follow(spareBytes));
    }
  }

  /** Fits the cache to the spare memory, until the cache is closed. */
  private synchronized void follow(LongSupplier spareBytes) {
    try {
      while (!isClosed) {
        long spare = spareBytes.getAsLong();
        resize(spare < 0 ? 2 * spare : spare); // what has just grown may go on growing
        boolean canShrink = bytes() > (long) stripes.length * segmentBytes;
        long leastMs = canShrink ? MIN_CHECK_MS : IDLE_CHECK_MS;
        wait(Math.clamp(spare / GROWTH_BYTES_PER_MS, leastMs, MAX_CHECK_MS));
      }
    } catch (InterruptedException _) {
      // Only the end of the process interrupts this thread.
    }
  }

  /** Lets the cache grow by this many bytes, or shrinks it if they are negative. */
  void resize(long spareBytes) {
    long segments = (bytes() + spareBytes) / stripes.length / segmentBytes;
    for (CacheStripe stripe : stripes) {
      stripe.allow(segments);
    }
  }

  /** Returns the memory that the cache has taken. */
  public long bytes() {
    return Arrays.stream(stripes).mapToLong(CacheStripe::bytes).sum();
  }

  /** Frees the memory. Afterward the cache is empty, and stays empty. Idempotent. */
  @Override
  public synchronized void close() {
    if (!isClosed) {
      isClosed = true;
      notifyAll();
      Arrays.stream(stripes).forEach(CacheStripe::close);
      arena.close();
    }
  }

  /**
   * Returns the stamp of a key. Must be read before the memtable view is taken, and passed to
   * {@link #fill} afterwards.
   */
  public int stamp(Key key) {
    return stamps.get(stampOf(hash(key)));
  }

  /** Returns the present {@link #stamp} of every key. */
  public ToIntFunction<Key> stamps() {
    int[] now = new int[STAMPS];
    Arrays.setAll(now, stamps::get);
    return key -> now[stampOf(hash(key))];
  }

  /** Whether new entries push out no others. */
  public boolean hasRoom() {
    return Arrays.stream(stripes).allMatch(CacheStripe::hasRoom);
  }

  /** Decodes only the first {@code maxBytes} of the row, so the value may be cut off. */
  public @Nullable Version get(Key key, int maxBytes) {
    int hash = hash(key);
    return stripe(hash).get(key, hash, maxBytes);
  }

  /**
   * Caches the version that a reader found, unless a flush has touched the key since {@code stamp}.
   *
   * @param isAhead whether the read that needs the version is still to come, and so is no reuse
   */
  public void fill(Key key, int stamp, Version found, boolean isAhead) {
    int hash = hash(key);
    CacheStripe stripe = stripe(hash);
    synchronized (stripe) {
      if (stamps.get(stampOf(hash)) == stamp) {
        stripe.put(key, hash, found.revision(), found.value(), isAhead);
      }
    }
  }

  /**
   * Caches the newest version of a key that a flush is writing.
   *
   * @param adds whether a key that is not cached gets an entry
   */
  public void replace(Key key, long revision, @Nullable Value value, boolean adds) {
    int hash = hash(key);
    CacheStripe stripe = stripe(hash);
    synchronized (stripe) {
      stamps.incrementAndGet(stampOf(hash));
      if (adds || stripe.contains(key, hash, /* needsValue= */ false)) {
        stripe.put(key, hash, revision, value, /* isAhead= */ false);
      }
    }
  }

  /**
   * Refuses the fills of all readers that have begun, and returns whether the cache is still empty.
   * If so, a flush need not {@link #replace} the keys of the memtables that exist by now.
   */
  public boolean staysEmpty() {
    for (int i = 0; i < STAMPS; i++) {
      stamps.incrementAndGet(i);
    }
    return bytes() == 0;
  }

  /** Whether a key is cached. With {@code needsValue}, a pointer or a renewal does not count. */
  public boolean contains(Key key, boolean needsValue) {
    int hash = hash(key);
    return stripe(hash).contains(key, hash, needsValue);
  }

  /** Spreads the hash of a key over all bits, as the finalizer of MurmurHash3 (A. Appleby) does. */
  private static int hash(Key key) {
    int hash = key.hashCode();
    hash = (hash ^ (hash >>> 16)) * 0x85ebca6b;
    hash = (hash ^ (hash >>> 13)) * 0xc2b2ae35;
    return hash ^ (hash >>> 16);
  }

  private static int stampOf(int hash) {
    return hash & (STAMPS - 1);
  }

  /**
   * Selects the stripe by the upper bits of the hash, because a stripe selects its bucket by the
   * lower bits.
   */
  private CacheStripe stripe(int hash) {
    return stripes[(hash >>> 26) & (stripes.length - 1)];
  }
}
