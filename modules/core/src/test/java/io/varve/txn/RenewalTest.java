package io.varve.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.varve.model.Entry;
import io.varve.model.Key;
import io.varve.model.KeyRange;
import io.varve.model.Revision;
import io.varve.model.ScanOptions;
import io.varve.model.Value;
import io.varve.model.history.Change;
import io.varve.model.history.HistoryEntry;
import io.varve.model.history.Hold;
import io.varve.model.history.Retention;
import io.varve.mvcc.MvccSettings;
import io.varve.mvcc.MvccStore;
import io.varve.mvcc.prune.PruneRequest;
import io.varve.mvcc.read.Snapshot;
import io.varve.mvcc.read.StateDigest;
import io.varve.storage.rocksdb.RocksDbSettings;
import io.varve.storage.rocksdb.RocksDbStorageService;
import io.varve.txn.options.Isolation;
import io.varve.txn.options.TransactionOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A touch of a large value writes no value, and every read still finds it. */
@SuppressWarnings("NullAway.Init") // open() sets the fields
final class RenewalTest {
  private static final long LATER_MS = 4_000_000_000_000L;
  private static final Key KEY = Key.of("a");
  private static final List<Key> KEYS = List.of(KEY, Key.of("b"), Key.of("c"));
  private static final Value LARGE = Value.wrap(new byte[1 << 20], "image/png");
  private static final ScanOptions ALL = ScanOptions.first(10);

  @TempDir private Path directory;
  private MvccStore store;
  private StoreTransactionManager manager;

  @BeforeEach
  void open() {
    store =
        TransactionFixture.store(
            RocksDbStorageService.open(RocksDbSettings.defaults(directory.resolve("db"))),
            MvccSettings.defaults(directory).with(new Retention(1, Duration.ZERO)));
    manager = TestManager.start(store, TransactionSettings.DEFAULTS, System::nanoTime);
  }

  @AfterEach
  void close() {
    manager.close();
  }

  private void crash() {
    manager.abandon("The test has ended it.");
    open();
  }

  private Revision commit(Consumer<WriteView> writes) {
    return manager
        .execute(
            TransactionOptions.DEFAULTS,
            view -> {
              writes.accept(view);
              return true;
            })
        .revision();
  }

  private void touch(long expiresAtMs) {
    commit(view -> assertThat(view.touch(KEY, expiresAtMs)).isTrue());
  }

  private void prune() {
    var _ = store.prune(PruneRequest.scheduled(Duration.ofMinutes(1)));
  }

  @Test
  void touches_useLittleSpace_andKeepTheValueUntilItIsOverwritten() {
    commit(view -> view.put(KEY, LARGE));
    var _ = store.flush();
    for (int i = 1; i <= 12; i++) {
      touch(LATER_MS + i);
    }
    assertThat(store.memTableBytes()).isLessThan(12 * 300);
    var _ = store.flush();
    prune();
    assertThat(manager.history(KEY, 10))
        .extracting(HistoryEntry::value)
        .containsExactly(LARGE.expiringAt(LATER_MS + 12), LARGE);

    commit(view -> view.put(KEY, Value.of("small")));
    var _ = store.flush();
    prune();
    assertThat(manager.history(KEY, 10)).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"SERIALIZABLE", "SNAPSHOT"})
  void touch_conflictsWithAWriteOfItsKey(Isolation isolation) {
    commit(view -> view.put(KEY, LARGE));
    try (Transaction touching = manager.begin(TransactionFixture.options(isolation))) {
      assertThat(touching.touch(KEY, LATER_MS)).isTrue();
      commit(view -> view.deleteRange(KeyRange.ALL));
      assertThat(touching.commit()).isInstanceOf(CommitResult.Conflicted.class);
    }
  }

  @ParameterizedTest(name = "seed={0}")
  @ValueSource(longs = {1, 2, 3})
  void everyRead_findsTheValue_whateverIsFlushedPrunedOrReplayed(long seed) {
    Run run = new Run(new Random(seed));
    for (int step = 0; step < 200; step++) {
      run.step();
      run.compare();
    }
  }

  /** Random steps on the store and on a model of its states. */
  private final class Run {
    private final Random random;
    private final NavigableMap<Revision, Map<Key, Value>> states = new TreeMap<>();

    Run(Random random) {
      this.random = random;
      states.put(Revision.ZERO, Map.of());
    }

    void step() {
      List<Hold> holds = store.holds().list();
      switch (random.nextInt(16)) {
        case 0, 1 -> flush();
        case 2, 3 -> prune();
        case 4 -> {
          if (holds.size() < 3) {
            String id = HexFormat.of().toHexDigits(random.nextLong());
            var _ = store.holds().add(id, null, Duration.ofHours(1), null);
          } else {
            store.holds().release(holds.get(random.nextInt(holds.size())).id());
          }
        }
        case 5 -> {
          if (random.nextInt(4) == 0) {
            crash();
          }
        }
        default -> write();
      }
    }

    private void flush() {
      var _ = store.flush();
      assertThat(StateDigest.of(store.storage(), store.visible()))
          .isEqualTo(store.digest(store.visible(), () -> {}));
    }

    private void write() {
      Map<Key, Value> state = new HashMap<>(states.lastEntry().getValue());
      Revision revision =
          commit(
              view -> {
                for (int left = 1 + random.nextInt(3); left > 0; left--) {
                  write(view, KEYS.get(random.nextInt(KEYS.size())), state);
                  assertShows(view, state);
                }
              });
      states.put(revision, state);
    }

    private void write(WriteView view, Key key, Map<Key, Value> state) {
      switch (random.nextInt(12)) {
        case 0 -> {
          view.deleteRange(KeyRange.prefix(key));
          state.remove(key);
        }
        case 1 -> {
          view.delete(key);
          state.remove(key);
        }
        case 2, 3, 4 -> {
          byte[] bytes = new byte[random.nextInt(4) == 0 ? 3 : 1_100];
          random.nextBytes(bytes);
          state.put(key, Value.wrap(bytes, random.nextBoolean() ? "a/b" : null));
          view.put(key, Objects.requireNonNull(state.get(key)));
        }
        default -> {
          long until = random.nextInt(4) == 0 ? Value.NEVER : LATER_MS + random.nextInt(1_000);
          assertThat(view.touch(key, until)).isEqualTo(state.containsKey(key));
          state.computeIfPresent(key, (_, value) -> value.expiringAt(until));
        }
      }
    }

    private Map<Key, Value> at(Revision revision) {
      return Objects.requireNonNull(states.floorEntry(revision)).getValue();
    }

    void compare() {
      compareAt(store.visible());
      store.holds().list().forEach(hold -> compareAt(hold.revision()));
      for (Key key : KEYS) {
        for (HistoryEntry version : manager.history(key, 100)) {
          assertThat(version.value()).isEqualTo(at(version.revision()).get(key));
        }
      }
    }

    private void compareAt(Revision revision) {
      var _ =
          manager.read(
              new ReadPoint.AtRevision(revision),
              view -> {
                assertShows(view, at(revision));
                return true;
              });
      try (Snapshot newest = store.snapshot()) {
        for (Change change : newest.changes(KeyRange.ALL, revision, ALL).changes()) {
          assertThat(change.value()).isEqualTo(at(store.visible()).get(change.key()));
        }
      }
    }

    private static void assertShows(ReadView view, Map<Key, Value> state) {
      assertThat(byKey(view.scan(KeyRange.ALL, ALL).entries())).isEqualTo(state);
      assertThat(byKey(KEYS.stream().map(view::get).filter(Objects::nonNull).toList()))
          .isEqualTo(state);
    }

    private static Map<Key, Value> byKey(List<Entry> entries) {
      return entries.stream().collect(Collectors.toMap(Entry::key, Entry::value));
    }
  }
}
