package io.varve.mvcc.read;

import static io.varve.log.codec.TestCommits.commit;
import static io.varve.log.codec.TestCommits.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.varve.commit.Watermarks;
import io.varve.log.Commit;
import io.varve.log.Write;
import io.varve.log.codec.VersionValueCodec;
import io.varve.memtable.MemTable;
import io.varve.memtable.MemTables;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Value;
import io.varve.mvcc.cache.CacheLimits;
import io.varve.mvcc.cache.ReadCache;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.TimeIndex;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionTables.Version;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.storage.ColumnFamily;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.SstIngestion;
import java.util.Arrays;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests for {@link ReadCache} and its use by {@link VersionReader}. */
final class ReadCacheTest {
  private static final Key KEY = Key.of("k");
  private static final Version OLD = new Version(1, Value.of("old"));
  private static final Version NEW = new Version(2, Value.of("new"));

  private final ReadCache cache = cacheOf(1 << 20);

  @Test
  void fill_withoutAConcurrentFlush_cachesTheVersion() {
    cache.fill(KEY, cache.stamp(KEY), OLD, /* isAhead= */ false);

    assertThat(cache.get(KEY, Integer.MAX_VALUE)).isEqualTo(OLD);
  }

  @Test
  void fill_afterAConcurrentFlush_keepsTheNewerVersion() {
    int stamp = cache.stamp(KEY);
    cache.replace(KEY, 2, NEW.value(), true);
    cache.fill(KEY, stamp, OLD, /* isAhead= */ false);

    assertThat(cache.get(KEY, Integer.MAX_VALUE)).isEqualTo(NEW);
  }

  @Test
  void fill_afterAConcurrentFlushAndEviction_cachesNothing() {
    int stamp = cache.stamp(KEY);
    cache.replace(KEY, 2, NEW.value(), true);
    for (int i = 0; i < 1_000; i++) {
      cache.replace(Key.of("other" + i), 3, Value.wrap(new byte[2_000], null), true);
    }
    assertThat(cache.get(KEY, Integer.MAX_VALUE)).isNull();
    cache.fill(KEY, stamp, OLD, /* isAhead= */ false);

    assertThat(cache.get(KEY, Integer.MAX_VALUE)).isNull();
  }

  @Test
  void fill_cachesAnAbsentKey() {
    assertThat(cache.get(KEY, Integer.MAX_VALUE)).isNull();
    cache.fill(KEY, cache.stamp(KEY), Version.ABSENT, /* isAhead= */ false);

    assertThat(cache.get(KEY, Integer.MAX_VALUE)).isEqualTo(Version.ABSENT);
  }

  @Test
  void cache_staysWithinItsByteLimit() {
    ReadCache small = cacheOf(100_000);
    for (int i = 0; i < 1_000; i++) {
      small.replace(Key.of("k" + i), 1, Value.wrap(new byte[1_000], null), true);
    }
    int held = 0;
    for (int i = 0; i < 1_000; i++) {
      held += small.get(Key.of("k" + i), Integer.MAX_VALUE) == null ? 0 : 1;
    }

    assertThat(held).isBetween(50, 99);
  }

  /**
   * A reader with an old view has found the old version on disk; before it can cache that, a flush
   * brings the new one. From then on everybody must see the new one.
   */
  @Test
  void get_flushBetweenSeekAndFill() {
    Fixture store = new Fixture();
    store.flush(commit(1, put("k", "old")));
    ReadCache readers = store.freshCache();
    store.afterNextSeek = () -> store.flushAndDrop(readers, commit(2, put("k", "new")));

    VersionReader reader = store.reader(readers);
    assertThat(text(reader.get(KEY, 1))).isEqualTo("old");
    assertThat(store.afterNextSeek).as("the flush came in between").isNull();

    assertThat(text(reader.get(KEY, 2))).isEqualTo("new");
    assertThat(text(reader.get(KEY, 1))).isEqualTo("old");
  }

  @Test
  void get_cachedVersionIsNewerThanTheSnapshot() {
    Fixture store = new Fixture();
    store.flush(commit(1, put("k", "1")));
    store.flush(commit(3, put("k", "3")));
    ReadCache readers = store.freshCache();
    VersionReader reader = store.reader(readers);

    assertThat(text(reader.get(KEY, 1))).isEqualTo("1");
    assertThat(readers.get(KEY, Integer.MAX_VALUE))
        .as("the newest is cached, not what was read")
        .isNotNull();
    assertThat(text(reader.get(KEY, 2))).isEqualTo("1");
    assertThat(text(reader.get(KEY, 3))).isEqualTo("3");
    assertThat(reader.get(KEY, 0)).isNull();
  }

  @Test
  void get_unflushedVersionIsNewerThanTheSnapshot() {
    Fixture store = new Fixture();
    store.flush(commit(1, put("k", "1")));
    store.apply(commit(3, put("k", "3")));
    ReadCache readers = store.freshCache();
    VersionReader reader = store.reader(readers);

    assertThat(text(reader.get(KEY, 2))).isEqualTo("1");
    assertThat(readers.get(KEY, Integer.MAX_VALUE))
        .as("its view holds the key, so it may not fill")
        .isNull();
    assertThat(text(reader.get(KEY, 3))).isEqualTo("3");
  }

  @Test
  void get_cachedTombstoneAndAbsence() {
    Fixture store = new Fixture();
    ReadCache readers = store.freshCache();
    VersionReader reader = store.reader(readers);

    assertThat(reader.get(KEY, 5)).isNull();
    store.seeks = 0;
    assertThat(reader.get(KEY, 5)).isNull();
    readers.replace(KEY, 2, null, true);
    assertThat(reader.get(KEY, 5)).isNull();
    assertThat(store.seeks).as("no seek for what is cached").isZero();
  }

  @Test
  void warm_cachesTheFlushedKeysOfItsRange_exceptThoseThatAreAboutToChange() {
    Fixture store = new Fixture();
    store.flush(commit(1, put("a", "old"), put("k", "old"), put("m", "old")));
    store.apply(commit(2, put("m", "new")));

    new CacheWarmer(store.memTables, new VersionTables(store.storage), cache)
        .warm(new KeyRange(KEY, null));

    assertThat(cache.get(KEY, Integer.MAX_VALUE)).isEqualTo(OLD);
    assertThat(cache.get(Key.of("a"), Integer.MAX_VALUE)).isNull();
    assertThat(cache.get(Key.of("m"), Integer.MAX_VALUE)).isNull();
  }

  @Test
  void prefetch_flushBetweenReadAndFill_keepsTheNewerVersion() {
    Fixture store = new Fixture();
    store.flush(commit(1, put("k", "old")));
    store.afterNextSeek = () -> store.flushAndDrop(cache, commit(2, put("k", "new")));

    store.reader(cache).prefetch(KEY).join();

    assertThat(cache.get(KEY, Integer.MAX_VALUE)).isEqualTo(NEW);
  }

  @Test
  void prefetch_savesTheReadItsLookup_unlessTheKeyIsAboutToChange() {
    Fixture store = new Fixture();
    store.flush(commit(1, put("k", "old"), put("m", "old")));
    store.apply(commit(2, put("m", "new")));
    VersionReader reader = store.reader(cache);

    reader.prefetch(KEY).join();
    reader.prefetch(Key.of("m")).join();

    assertThat(text(reader.get(KEY, 2))).isEqualTo("old");
    assertThat(store.seeks).isOne();
    assertThat(cache.get(Key.of("m"), Integer.MAX_VALUE)).isNull();
  }

  @Test
  void get_valueTooLargeForTheCache_looksItsPointerUpOnce() {
    String large = "x".repeat(300_000);
    Fixture store = new Fixture();
    store.flush(commit(1, put("k", large)));
    VersionReader reader = store.reader(cache);

    for (int i = 0; i < 3; i++) {
      assertThat(text(reader.get(KEY, 1))).isEqualTo(large);
    }

    assertThat(store.seeks).isOne();
  }

  private static ReadCache cacheOf(long bytes) {
    return new ReadCache(new CacheLimits(bytes, null));
  }

  private static @Nullable String text(@Nullable Entry entry) {
    return entry == null ? null : entry.value().utf8();
  }

  /** A memtable over a storage, flushed by hand, that can be interrupted after a seek. */
  private static final class Fixture {
    private final ReentrantLock commitLock = new ReentrantLock();
    private final MemTables memTables = new MemTables(commitLock, 1);
    private final InMemoryStorageService storage = InMemoryStorageService.create();
    private int seeks;
    private @Nullable Runnable afterNextSeek;

    void apply(Commit commit) {
      commitLock.lock();
      try {
        memTables.apply(commit);
      } finally {
        commitLock.unlock();
      }
    }

    void flush(Commit commit) {
      flushAndDrop(cacheOf(1), commit);
    }

    void flushAndDrop(ReadCache cache, Commit commit) {
      apply(commit);
      MemTable memTable = memTables.freeze();
      assertThat(memTable).isNotNull();
      try (SstIngestion history = storage.ingest(ColumnFamily.VERSIONS);
          SstIngestion current = storage.ingest(ColumnFamily.CURRENT)) {
        for (Write write : commit.writes()) {
          byte[] version = VersionValueCodec.encode(write.value());
          history.put(VersionedKeyCodec.encode(write.key(), commit.revision()), version);
          current.put(
              CurrentRow.key(write.key()), CurrentRow.of(commit.revision(), version).encode());
        }
        history.commit();
        current.commit();
      }
      for (Write write : commit.writes()) {
        cache.replace(write.key(), commit.revision(), write.value(), true);
      }
      memTables.drop(memTable, Long.MAX_VALUE);
    }

    ReadCache freshCache() {
      return cacheOf(1 << 20);
    }

    VersionReader reader(ReadCache cache) {
      var watched =
          new ForwardingStorageService(storage) {
            @Override
            public byte @Nullable [] get(ColumnFamily family, byte[] key) {
              byte[] row = super.get(family, key);
              if (!Arrays.equals(key, CurrentRow.key(KEY))) {
                return row;
              }
              seeks++;
              Runnable interruption = afterNextSeek;
              if (interruption != null) {
                afterNextSeek = null;
                interruption.run();
              }
              return row;
            }
          };
      return new VersionReader(
          memTables,
          cache,
          new VersionTables(watched),
          new CommitTimes(memTables, new Watermarks(), new TimeIndex(storage)));
    }
  }
}
