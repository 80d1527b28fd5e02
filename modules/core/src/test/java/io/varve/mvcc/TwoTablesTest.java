package io.varve.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.varve.log.Write;
import io.varve.log.file.MemoryLogs;
import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.StoreId;
import io.varve.model.Value;
import io.varve.model.api.Durability;
import io.varve.model.api.ErrorCode;
import io.varve.model.api.StoreException;
import io.varve.model.history.RetentionPolicy;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.KeyCounter;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.read.TableComparison;
import io.varve.mvcc.schema.CurrentRow;
import io.varve.mvcc.schema.VersionTables;
import io.varve.mvcc.schema.VersionedKeyCodec;
import io.varve.mvcc.table.MetaRow;
import io.varve.storage.ColumnFamily;
import io.varve.storage.ForwardingStorageService;
import io.varve.storage.InMemoryStorageService;
import io.varve.storage.SstIngestion;
import io.varve.storage.StorageFile;
import io.varve.storage.StorageIterator;
import io.varve.storage.StorageRow;
import io.varve.storage.StorageService;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The current table and the history show one state, whatever happens between their ingestions. */
final class TwoTablesTest extends CrashFixture {
  private static final Key KEY = Key.of("k");
  private static final Value SMALL = Value.wrap(new byte[1_500], null);
  private static final Value LARGE = Value.wrap(new byte[5_000], null);
  private static final List<Key> KEYS =
      IntStream.range(10, 22).mapToObj(i -> Key.of("k" + i)).toList();

  private final ManualClock clock = new ManualClock(1_700_000_000_000L);

  /** The true state at each revision. */
  private final NavigableMap<Long, NavigableMap<Key, Value>> past =
      new TreeMap<>(Map.of(0L, new TreeMap<>()));

  private MemoryLogs logs = new MemoryLogs(1);

  /** Runs before each read of a table. */
  private Consumer<ColumnFamily> atRead = _ -> {};

  @Override
  RestartableStorage newLives() {
    return new RestartableStorage.InMemory();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12})
  void everyRevision_readsCorrectly_throughFailures(int seed) {
    var random = new Random(seed);
    open();
    for (int round = 0; round < 60; round++) {
      IntStream.range(0, 4).forEach(_ -> change(random));
      failIn(() -> maintain(random), random);
      interruptARead(
          random.nextInt(6),
          () -> {
            change(random);
            maintain(random);
          });
      assertState(past.lastKey(), random);
      assertState(past.floorKey(random.nextLong(past.lastKey())), random);
      atRead = _ -> {};
      TableComparison.run(storage());
    }
    store().flush();
    assertThat(store().keyCounter().flushed())
        .isEqualTo(new KeyCounter.Result(past.lastEntry().getValue().size(), store().visible()));
    past.keySet().forEach(revision -> assertState(revision, random));
  }

  private void change(Random random) {
    NavigableMap<Key, Value> state = new TreeMap<>(past.lastEntry().getValue());
    Key key = KEYS.get(random.nextInt(KEYS.size()));
    int kind = random.nextInt(12);
    if (kind == 0) {
      state.tailMap(key).clear();
      past.put(StoreCommits.deleteRange(store(), new KeyRange(key, null)), state);
      return;
    }
    Value written = null;
    if (kind < 3) {
      state.remove(key);
    } else if (kind < 6 && state.containsKey(key)) {
      long expiry = 2 * clock.millis() + past.size();
      try (Snapshot now = store().snapshot()) {
        written = now.renew(key, expiry);
      }
      state.computeIfPresent(key, (_, value) -> value.expiringAt(expiry));
    } else {
      written = Value.of(past.size() + "v".repeat(1_100 * random.nextInt(3)));
      state.put(key, written);
    }
    past.put(put(key, written), state);
  }

  private void maintain(Random random) {
    if (random.nextBoolean()) {
      var _ = store().prune(PruneRequest.scheduled(Duration.ofHours(1)));
    } else {
      store().flush();
    }
  }

  /**
   * Lets one write of the work fail, with or without its effect, and sometimes ends the process.
   */
  private void failIn(Runnable work, Random random) {
    storage().failAt(random.nextInt(1, 8), random.nextBoolean());
    Throwable failure = catchThrowable(work::run);
    assertThat(failure != null).as("failed with %s", failure).isEqualTo(storage().hasFailed());
    storage().failAt(0, false);
    if (random.nextInt(3) == 0) {
      endProcess();
      open();
    }
  }

  private void interruptARead(int readsBefore, Runnable work) {
    var left = new AtomicInteger(readsBefore);
    atRead =
        _ -> {
          if (left.getAndDecrement() == 0) {
            work.run();
          }
        };
  }

  private void assertState(long revision, Random random) {
    NavigableMap<Key, Value> state = Objects.requireNonNull(past.get(revision));
    try (Snapshot snapshot = store().snapshotAt(new Revision(revision))) {
      for (boolean reverse : List.of(false, true)) {
        Key key = KEYS.get(random.nextInt(KEYS.size()));
        assertThat(Optional.ofNullable(snapshot.get(key)).map(Entry::value))
            .isEqualTo(Optional.ofNullable(state.get(key)));
        assertThat(
                snapshot
                    .scan(KeyRange.ALL, new ScanOptions(100, Long.MAX_VALUE, reverse))
                    .entries())
            .map(entry -> Map.entry(entry.key(), entry.value()))
            .containsExactlyElementsOf((reverse ? state.descendingMap() : state).entrySet());
      }
    }
  }

  @Test
  void eachVersion_isStoredOnce() {
    open();
    put(Key.of("large"), LARGE);
    long old = put(KEY, SMALL);
    store().flush();
    put(KEY, SMALL);
    store().flush();

    assertThat(history()).containsExactly("k@" + old, "large@" + (old - 1));
    assertThat(storage().get(ColumnFamily.CURRENT, CurrentRow.key(Key.of("large"))))
        .hasSizeLessThan(50);
  }

  @Test
  void currentState_isReadAndOverwritten_withoutReadingTheHistory() {
    open();
    KEYS.forEach(key -> put(key, LARGE));
    put(KEY, SMALL);
    store().flush();
    put(KEY, null);
    store().flush();
    endProcess();
    open();
    List<ColumnFamily> read = new ArrayList<>();
    atRead = read::add;

    try (Snapshot now = store().snapshot()) {
      assertThat(now.get(KEY)).isNull();
      assertThat(now.head(KEYS.getFirst())).isNotNull();
      assertThat(now.count(KeyRange.ALL, 100).keys()).isEqualTo(KEYS.size());
      assertThat(now.scan(KeyRange.ALL, new ScanOptions(100, 1_000, true, true)).entries())
          .hasSameSizeAs(KEYS);
    }
    put(KEYS.getFirst(), LARGE);
    store().flush();

    assertThat(read).containsOnly(ColumnFamily.CURRENT);
  }

  @Test
  void flushThatDidNotCommit_leavesNoVersionOfALostCommit() {
    open();
    long kept = put(KEY, SMALL);
    store().flush();
    long lost = put(KEY, LARGE);
    for (int write = 1; !history().contains("k@" + lost); write++) {
      storage().failAt(write, true);
      assertThatThrownBy(store()::flush).isInstanceOf(StoreException.class);
    }
    endProcess();
    logs = new MemoryLogs(2);

    open(lives.open(), true);

    assertThat(versions()).containsExactly("k@" + kept);
  }

  @Test
  void delete_ofMoreThanTheFreeSpace_isFlushed_andKeepsThePast() {
    var disk = new InMemoryStorageService.State();
    open(InMemoryStorageService.over(disk), false);
    long filled = fill(6_000);
    disk.leaveFree(3 << 20);

    var _ = StoreCommits.deleteRange(store(), KeyRange.ALL);
    store().flush();

    assertThat(store().keyCounter().flushed().keys()).isZero();
    try (Snapshot before = store().snapshotAt(new Revision(filled))) {
      assertThat(before.scan(KeyRange.ALL, ScanOptions.first(10_000)).entries())
          .map(Entry::value)
          .hasSize(6_000)
          .containsOnly(SMALL);
    }
  }

  @Test
  void manyDeletes_areCompactedOutOfTheCurrentTable() {
    lives = new RestartableRocksDb(directory.resolve("db"));
    open();
    var _ = fill(3_000);

    var _ = StoreCommits.deleteRange(store(), KeyRange.ALL);
    store().flush();

    await()
        .atMost(Duration.ofMinutes(1))
        .until(
            () ->
                storage().files().stream()
                    .map(StorageFile::rows)
                    .noneMatch(
                        rows ->
                            rows != null
                                && rows.family() == ColumnFamily.CURRENT
                                && CurrentRow.userKey(rows.first()) != null));
    assertThat(storage().files()).isNotEmpty();
  }

  @Test
  void valuesThatShrank_giveTheirSpaceBack() {
    lives = new RestartableRocksDb(directory.resolve("db"));
    open();
    var _ = fill(4_000);
    var _ =
        StoreCommits.commit(
            store(),
            IntStream.range(0, 4_000)
                .mapToObj(i -> new Write(Key.of("k" + i), Value.EMPTY))
                .toArray(Write[]::new));
    store().flush();
    long before = storage().stats().totalSstBytes();

    assertThat(store().compaction().compactGarbage(Long.MAX_VALUE)).isLessThan(before);
    assertThat(store().compaction().isWorthCompacting(Long.MAX_VALUE)).isFalse();
  }

  @Test
  void flush_ofManyNewKeys_movesAnOverwrittenVersionToTheHistory() {
    open();
    long old = put(Key.of("k500"), SMALL);
    store().flush();
    endProcess();
    open();

    var _ = fill(1_000);

    assertThat(history()).containsExactly("k500@" + old);
    assertThat(store().keyCounter().flushed().keys()).isEqualTo(1_000);
  }

  private long fill(int keys) {
    long revision =
        StoreCommits.commit(
            store(),
            IntStream.range(0, keys)
                .mapToObj(i -> new Write(Key.of("k" + i), SMALL))
                .toArray(Write[]::new));
    store().flush();
    return revision;
  }

  @Test
  void keys_ofASmallStore_areCountedBeforeTheirFlush() {
    open();
    put(KEY, SMALL);

    assertThat(store().keyCounter().newest(1))
        .isEqualTo(new KeyCounter.Result(1, store().visible()));
    assertThat(store().keyCounter().newest(1_000_000).keys()).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"CURRENT", "VERSIONS"})
  void comparison_findsAMissingRow(ColumnFamily table) {
    open();
    long revision = put(KEY, LARGE);
    store().flush();
    try (SstIngestion damage = storage().ingest(table)) {
      damage.delete(
          table == ColumnFamily.CURRENT
              ? CurrentRow.key(KEY)
              : VersionedKeyCodec.encode(KEY, revision));
      damage.commit();
    }

    assertThatThrownBy(() -> TableComparison.run(storage()))
        .hasFieldOrPropertyWithValue("code", ErrorCode.STORAGE_CORRUPTED);
  }

  @Test
  void rows_haveTheirDocumentedLayout() {
    open();
    put(Key.of("a"), Value.wrap(new byte[] {'x'}, null));
    store().flush();
    HexFormat hex = HexFormat.of();

    assertThat(storage().get(ColumnFamily.CURRENT, hex.parseHex("6b610000ffffffffffffffff")))
        .asHexString()
        .isEqualTo("0000000000000001" + "00000000" + "0078");
    assertThat(storage().get(ColumnFamily.CURRENT, new MetaRow("state").key()))
        .asHexString()
        .isEqualTo("0000000000000001".repeat(2));
  }

  @CanIgnoreReturnValue
  private long put(Key key, @Nullable Value value) {
    return StoreCommits.commit(store(), new Write(key, value));
  }

  private List<String> history() {
    return versions(VersionTables.iterateHistory(storage(), KeyRange.ALL));
  }

  private void open() {
    open(lives.open(), false);
  }

  private void open(StorageService engine, boolean acceptsLoss) {
    MvccSettings keeping =
        MvccStoreContract.settings(directory, Durability.SYNC_ON_COMMIT, logs)
            .withAcceptDataLoss(acceptsLoss)
            .with(new RetentionPolicy(1, Duration.ofDays(1), null, null));
    var _ =
        openOver(
            new Observed(engine),
            storage ->
                MvccStoreFactory.open(storage, keeping, clock, StoreId.of(1), MvccListener.NONE));
  }

  private final class Observed extends ForwardingStorageService {
    Observed(StorageService engine) {
      super(engine);
    }

    @Override
    public byte @Nullable [] get(ColumnFamily family, byte[] key) {
      if (key[0] != 0) { // not a reserved row
        observe(family);
      }
      return super.get(family, key);
    }

    @Override
    public @Nullable StorageRow first(ColumnFamily family, byte[] from, byte[] to) {
      observe(family);
      return super.first(family, from, to);
    }

    @Override
    public StorageIterator iterate(
        ColumnFamily family, byte @Nullable [] from, byte @Nullable [] to) {
      observe(family);
      return super.iterate(family, from, to);
    }

    private void observe(ColumnFamily family) {
      if (family != ColumnFamily.META) {
        atRead.accept(family);
      }
    }
  }
}
